// Reads [{method, arguments}] from standard input, and prints a JSON list of what does not fit @grammyjs/types.
// Each request becomes a line of TypeScript, so the compiler finds unknown, missing and mistyped fields at any depth.
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { createFileSystemLayer } from 'typescript/fs';
import { API, flattenDiagnosticMessage, ModuleKind } from 'typescript/sync';

const lines = [
  'import type { ApiMethods } from "@grammyjs/types";',
  'type Api = ApiMethods<{ upload: string }>;',
  'type Arguments<M extends keyof Api> = Parameters<Api[M]> extends [] ? Record<string, never> : Parameters<Api[M]>[0];',
  'declare function request<M extends keyof Api>(method: M): (sent: Arguments<M>) => void;',
  ...JSON.parse(await text(process.stdin))
    .map(sent => `request(${JSON.stringify(sent.method)})(${JSON.stringify(sent.arguments)});`),
];

// The file exists only in memory. Its name tells the compiler where node_modules is.
const name = fileURLToPath(new URL('telegram_requests.mts', import.meta.url));
const compilerOptions = { strict: true, skipLibCheck: true, types: [], lib: ['lib.es2020.d.ts'], module: ModuleKind.NodeNext };
using compiler = new API();
const [program] = compiler.createSnapshot({
  fileSystem: createFileSystemLayer([[name, lines.join('\n')]]),
  createPrograms: [{ rootFiles: [name], compilerOptions }],
}).operation.createdPrograms;

const problems = [...program.getProgramDiagnostics(), ...program.getGlobalDiagnostics(),
  ...program.getSyntacticDiagnostics(), ...program.getSemanticDiagnostics()];
console.log(JSON.stringify(problems.map(problem =>
  `${flattenDiagnosticMessage(problem, '\n')}\n  in ${lines[problem.startPosition?.line ?? 0]}`)));
