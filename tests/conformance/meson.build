# Runs the same cases with the interface of each language. README.md describes them.
conformance_cases = files('aliases.json', 'batches.json', 'changes.json', 'collections.json', 'databases.json',
  'embeddings.json', 'filters.json', 'indexes.json', 'payloads.json', 'points.json', 'queries.json', 'reads.json',
  'search.json', 'texts.json', 'transactions.json', 'values.json', 'vectors.json')
conformance_deps = [grape_dep, json_c_dep, cc.find_library('m', required: false)]
conformance_lib = static_library('conformance', 'cases.c', '../capi/support.c',
  include_directories: root_inc, dependencies: conformance_deps,
  override_options: 'unity=off', implicit_include_directories: false)
conformance_runners = {
  'c': {'sources': ['runner.c'], 'header': '../../capi/include/grape/grape.h'},
  'cpp': {'sources': ['runner.cc', 'cpp_support.cc'], 'header': '../../bindings/cpp/grape.hpp'},
}
# For tests/server and tests/cluster.
conformance_commands = {}
foreach language, parts : conformance_runners
  runner = executable('conformance_' + language, parts['sources'],
    include_directories: root_inc, dependencies: conformance_deps, link_with: conformance_lib,
    implicit_include_directories: false)
  conformance_commands += {language: [files('run.py', parts['header']), runner, conformance_cases]}
  test('conformance ' + language, python,
    args: ['-B', conformance_commands[language]],
    suite: 'integration', timeout: 60)
endforeach
# Other languages cannot load a library that contains a sanitizer. Builds with sanitizers have python=false.
if get_option('python')
  test('conformance python', from_path,
    args: ['python3', files('runner.py'), package_parent, conformance_cases],
    depends: [package_lib, package_module, package_files], suite: 'integration', timeout: 60)
  # Each script runs all tests of its language.
  foreach language : ['go', 'java', 'node', 'rust']
    test('conformance ' + language, files('../../bindings' / language / 'test.sh'),
      args: meson.project_build_root() / 'capi',
      depends: [grape_lib, grape_archive, get_option('server') ? [grape_server, grape_server_lib] : []],
      suite: ['integration', 'slow', 'extra'], timeout: 400)
  endforeach
  # These use the Java package.
  foreach name, folder : {'langchain4j': 'bindings/langchain4j', 'kotlin': 'examples/kotlin'}
    test('conformance ' + name, files('../..' / folder / 'test.sh'), args: meson.project_build_root() / 'capi',
      depends: grape_lib, suite: ['integration', 'slow', 'extra', 'release'], timeout: 400)
  endforeach
endif
