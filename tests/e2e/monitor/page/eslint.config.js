// For src/monitor/page. `make lint` runs it from the root of the repository.

import js from '@eslint/js';

const MARKUP = ['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'write'];

export default [
  js.configs.recommended,
  {
    rules: {
      'no-undef': 'off', // The type checker knows the browser's names.
      'no-restricted-properties': ['error', ...MARKUP.map((property) => ({
        property, message: 'The texts of orders come from strangers: make elements with h() of dom.js.',
      }))],
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-shadow': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
      eqeqeq: 'error',
      'max-lines-per-function': ['error', 50],
    },
  },
];
