// Runs the script for a browser that is named first as a page would, with the file that is named second chosen in the page's input.
const { readFileSync } = require('node:fs');
const vm = require('node:vm');

const [script, chosen] = process.argv.slice(2);
/** @type {(event: object) => void} */
let changed = () => { throw new Error('the page does not wait for a file'); };
globalThis.document = /** @type {any} */ ({
  /** @param {string} selector */
  querySelector(selector) {
    if (selector !== 'input[type="file"]') throw new Error(`the page has no ${selector}`);
    return { addEventListener: (/** @type {string} */ event, /** @type {typeof changed} */ listener) => { if (event === 'change') changed = listener; } };
  },
});
vm.runInThisContext(readFileSync(script, 'utf8'), { filename: script });
changed({ target: { files: [new Blob([readFileSync(chosen)])] } });
