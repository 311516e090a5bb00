# The command line tool. It links libgrape.so like any other program.
subdir('inspect')

grape_program_deps = [inspect_dep, dependency('CLI11'), dependency('zlib'), utf8proc_dep]
grape_program = executable('grape',
  'arguments.cc', 'column_source.cc', 'command_table.cc', 'completions.cc', 'embedder.cc',
  'export_file.cc', 'export_header.cc', 'filter_option.cc', 'help.cc', 'import_ids.cc', 'input/csv_reader.cc',
  'input/input_file.cc', 'input/line_reader.cc', 'input/npy_header.cc', 'input/object_reader.cc',
  'input/qdrant_server.cc', 'input/standard_input.cc', 'input/text_file.cc', 'input/vector_file.cc', 'line_source.cc',
  'main.cc', 'man_page.cc',
  'payload_fields.cc', 'point_commands.cc', 'point_source.cc', 'points_output.cc',
  'run_backup.cc', 'run_change.cc', 'run_cluster.cc', 'run_create.cc', 'run_explain.cc', 'run_export.cc',
  'run_import.cc', 'run_import_qdrant.cc', 'run_index.cc', 'run_info.cc', 'run_inspect.cc', 'run_optimize.cc',
  'run_points.cc', 'run_rekey.cc', 'run_repair.cc', 'run_request.cc', 'run_search.cc', 'run_serve.cc', 'search_query.cc', 'session.cc',
  'support/failure.cc', 'support/interrupts.cc', 'support/json.cc', 'support/output.cc',
  'support/program.cc', 'support/progress.cc', 'support/similar.cc', 'support/terminal.cc', 'vector_params.cc',
  'where/expression.cc', 'where/scanner.cc',
  include_directories: root_inc,
  dependencies: [grape_dep, grape_program_deps],
  implicit_include_directories: false,
  install: true,
  # A path relative to the program, so that it finds libgrape.so in any prefix and without ldconfig.
  install_rpath: '$ORIGIN/..' / get_option('libdir'),
)

subdir('pages')
