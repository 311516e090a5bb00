package_dir = python.get_install_dir(subdir: 'grapedb')
package_file = {'install': true, 'install_dir': package_dir, 'install_tag': 'python-runtime'}
# Windows has no libraries of MinGW, so they are linked into each file.
package_link_args = is_windows_package ? ['-static'] : []

# Without a version in its name, because wheels cannot contain symbolic links.
package_lib = shared_library('grape', kwargs: shared_grape + package_file)
package_program = executable('grape',
  objects: grape_program.extract_all_objects(recursive: false),
  dependencies: grape_program_deps, link_with: package_lib, link_args: package_link_args,
  install_rpath: own_folder, kwargs: package_file,
)
# Meson 1.0 has no option for the stable ABI. The module does not link libpython, which only exists in
# some installations. On Windows it must link python3.dll, which forwards to the running version.
package_module = shared_module('_native', native_sources,
  name_prefix: '', name_suffix: is_windows_package ? 'pyd' : 'abi3.so',
  include_directories: [root_inc, '../../../capi/include'],
  dependencies: [schema_dep, python_headers],
  link_args: package_link_args + (is_windows_package ? [python_library] : []),
  link_with: package_lib, implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', install_rpath: own_folder, kwargs: package_file,
)

package_files = [custom_target('aio.py', output: 'aio.py',
  input: ['_collection_writes.py', 'collection.py', 'database.py'],
  command: [python, make_async, '@INPUT@', '@OUTPUT@'], depend_files: make_async, kwargs: package_file)]
foreach name : ['__init__.py', '_arguments.py', '_connection.py', '_convert.py', '_error.py', '_frames.py',
                '_helper.py', '_local_mode.py', '_native.pyi', '_parquet.py', '_providers.py', '_replies.py',
                '_requests.py', '_searches.py', '_service.py', '_table_writes.py', '_tables.py', '_texts.py',
                '_collection_writes.py', '_decimals.py', '_scans.py', '_threads.py', '_types.py', 'collection.py',
                'database.py', 'embedders.py', 'errors.py', 'filters.py', 'langchain.py', 'qdrant.py', 'results.py',
                '_batches.py', '_compression.py', '_workbooks.py', 'py.typed']
  package_files += fs.copyfile(name, kwargs: package_file)
endforeach
subdir('_documents')
subdir('sqlite')
package_server = []
if has_server
  # `grape serve` finds the server next to `grape`.
  package_server += custom_target('package_server', input: grape_server, output: 'grape-server',
    command: ['cp', '-f', '@INPUT@', '@OUTPUT@'], kwargs: package_file)
endif
alias_target('python_package', package_lib, package_program, package_module, package_files, package_server)
# The pages that docstrings mention.
install_data('../../../docs/changes.md', '../../../docs/embeddings.md', '../../../docs/encryption.md',
  '../../../docs/filters.md', '../../../docs/frameworks.md', '../../../docs/import.md',
  '../../../docs/archive.md', '../../../docs/quantization.md', '../../../docs/reliability.md',
  '../../../docs/requests.md', '../../../docs/rest.md', '../../../docs/search.md', '../../../docs/transactions.md',
  '../../../docs/embeddings-reference.md', '../../../docs/import-reference.md', '../../../docs/search-reference.md',
  '../../../docs/archive-reference.md', '../../../docs/sqlite-reference.md',
  '../../../docs/filters-reference.md', '../../../docs/phones-reference.md', '../../../docs/reliability-reference.md',
  '../../../docs/phones.md', '../../../docs/sqlite.md', '../../../docs/url.md',
  install_dir: package_dir / 'docs', install_tag: 'python-runtime')
