// tests/lint/javascript runs ESLint from the top folder, so the patterns start there.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { files: ['**/*.js'], ignores: ['**/*worker.js'], languageOptions: { globals: globals.browser } },
  { files: ['**/*worker.js'], languageOptions: { globals: { ...globals.worker, ...globals.serviceworker } } },
  { files: ['**/*.mjs'], languageOptions: { globals: globals.nodeBuiltin } },
  { files: ['**/*.cjs'], languageOptions: { globals: globals.node } },
  // These tests pass functions to the browser.
  { files: ['tests/e2e/**/*.mjs'], languageOptions: { globals: globals.browser } },
];
