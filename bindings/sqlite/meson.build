# The plugin for SQLite. It needs only the headers of SQLite, and calls the copy that loads it.
sqlite_sources = files('conditions.cc', 'cursor.cc', 'extension.cc', 'functions.cc', 'grape_calls.cc', 'index.cc',
  'plan.cc', 'points.cc', 'rows.cc', 'schema.cc', 'search.cc', 'sql.cc', 'table.cc', 'vectors.cc')
sqlite_objects = static_library('grape_sqlite', sqlite_sources,
  cpp_args: hot_args, dependencies: grape_dep.partial_dependency(includes: true), kwargs: library_unit)
# `.load grape` looks for this name. The plugin stays in memory, because other connections share its open indexes.
shared_sqlite = {
  'name_prefix': '', 'name_suffix': system == 'darwin' ? 'dylib' : 'so',
  'objects': sqlite_objects.extract_all_objects(recursive: false),
  'dependencies': dependency('threads'),
  'link_args': system == 'darwin' ? [] : ['-Wl,-z,nodelete', '-Wl,-Bsymbolic'],
}
sqlite_plugin = shared_module('grape', link_with: grape_lib, install: true, install_rpath: own_folder,
  kwargs: shared_sqlite)
