// Reads [{method, arguments}] from standard input, and prints a JSON list of what does not fit @grammyjs/types.
// Each request becomes a line of TypeScript, so the compiler finds unknown, missing and mistyped fields at any depth.
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const lines = [
  'import type { ApiMethods } from "@grammyjs/types";',
  'type Api = ApiMethods<{ upload: string }>;',
  'type Arguments<M extends keyof Api> = Parameters<Api[M]> extends [] ? Record<string, never> : Parameters<Api[M]>[0];',
  'declare function request<M extends keyof Api>(method: M): (sent: Arguments<M>) => void;',
  ...JSON.parse(await text(process.stdin))
    .map(sent => `request(${JSON.stringify(sent.method)})(${JSON.stringify(sent.arguments)});`),
];
const source = lines.join('\n');

// The file exists only in memory. Its name tells the compiler where node_modules is.
const name = fileURLToPath(new URL('telegram_requests.mts', import.meta.url));
const options = { strict: true, skipLibCheck: true, types: [], lib: ['lib.es2020.d.ts'], module: ts.ModuleKind.NodeNext };
const host = ts.createCompilerHost(options);
host.readFile = path => path === name ? source : ts.sys.readFile(path);

const problems = ts.getPreEmitDiagnostics(ts.createProgram([name], options, host)).map(problem => {
  const line = lines[source.slice(0, problem.start ?? 0).split('\n').length - 1];
  return `${ts.flattenDiagnosticMessageText(problem.messageText, '\n')}\n  in ${line}`;
});
console.log(JSON.stringify(problems));
