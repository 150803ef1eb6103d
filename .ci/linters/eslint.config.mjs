// .ci/lint copies this file beside the packages that it imports.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { ignores: ['**/console/**'], languageOptions: { globals: globals.node } },
  { files: ['**/console/**'], languageOptions: { globals: globals.browser } },
];
