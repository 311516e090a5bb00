// A library for Emscripten's linker, in place of tests/capi/support.c: the folders of the conformance cases must be
// in Grape's files, not in those of Emscripten. bindings/web/test/conformance.mjs provides them.
/* global addToLibrary, Module, stringToNewUTF8 */
addToLibrary({
  make_folder__deps: ['$stringToNewUTF8'],
  make_folder: () => stringToNewUTF8(Module['makeFolder']()),
  remove_folder: () => Module['removeFolder'](),
});
