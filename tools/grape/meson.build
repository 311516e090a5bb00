# The command line tool. It links libgrape.so like any other program.

syntax_lib = static_library('grape_syntax', 'syntax/arguments.cc', 'syntax/command.cc',
  cpp_args: cold_args + (is_optimised_whole ? ['-frtti'] : []), # for CLI11
  include_directories: [root_inc, grape_inc],
  dependencies: cli11_dep,
  implicit_include_directories: false,
)

# The code that reads and writes users' files. A fuzz target also uses it.
readers_lib = static_library('grape_readers',
  'documents/converter.cc', 'documents/inline_markup.cc', 'documents/kind.cc', 'documents/listing.cc',
  'documents/markup.cc', 'documents/passage_writer.cc', 'documents/patterns.cc', 'documents/reader.cc',
  'documents/splitter.cc', 'documents/vacant_folders.cc', 'documents/visibility.cc', 'input/stray_quotes.cc',
  'input/arrow_batch.cc', 'input/column_choice.cc', 'input/json_shapes.cc', 'input/number_rows.cc',
  'input/table_reader.cc', 'input/word_vectors.cc',
  'input/cell_types.cc', 'input/csv_cells.cc', 'input/csv_dialect.cc', 'input/csv_reader.cc', 'input/encoding.cc',
  'input/file_format.cc', 'input/input_file.cc', 'input/json_reader.cc', 'input/line_reader.cc',
  'input/npy_header.cc', 'input/object_reader.cc', 'input/qdrant_server.cc', 'input/standard_input.cc',
  'input/text_file.cc', 'input/vector_file.cc', 'requests/filter_option.cc', 'requests/payload_fields.cc',
  'requests/search_query.cc', 'requests/session.cc', 'requests/vector_params.cc', 'support/embedder.cc',
  'support/failure.cc', 'support/json.cc', 'support/output.cc', 'support/program.cc', 'support/progress.cc',
  'support/similar.cc', 'support/terminal.cc', 'transfer/column_source.cc', 'transfer/folder_names.cc',
  'transfer/export_file.cc', 'transfer/export_header.cc', 'transfer/file_list.cc', 'transfer/import_ids.cc',
  'transfer/line_source.cc', 'transfer/point_maker.cc', 'transfer/point_source.cc', 'transfer/target.cc',
  link_with: syntax_lib,
  include_directories: [root_inc, grape_inc],
  dependencies: [command_system_dep, zlib_dep, utf8proc_dep],
  implicit_include_directories: false,
)
readers_dep = declare_dependency(link_with: readers_lib, include_directories: grape_inc,
  dependencies: [command_system_dep, zlib_dep])
# `grape inspect` reads database files directly, so it links the code of the file formats.
grape_program_deps = [readers_dep, core_dep, utf8proc_dep]
grape_program = executable('grape',
  'command_table.cc', 'help_commands.cc', 'main.cc', 'point_commands.cc',
  'commands/points_output.cc', 'commands/run_archive.cc',
  'commands/run_backup.cc', 'commands/run_change.cc', 'commands/run_change_key.cc',
  'commands/run_check.cc', 'commands/run_cluster.cc', 'commands/run_create.cc', 'commands/run_explain.cc',
  'commands/run_export.cc', 'commands/run_import.cc', 'commands/run_import_documents.cc',
  'commands/run_import_qdrant.cc', 'commands/run_index.cc', 'commands/run_info.cc', 'commands/run_inspect.cc',
  'commands/last_moment.cc', 'commands/imported_export.cc',
  'commands/run_optimize.cc', 'commands/run_pairs.cc', 'commands/run_points.cc', 'commands/run_recall.cc', 'commands/run_request.cc',
  'commands/run_salvage.cc', 'commands/run_search.cc', 'commands/run_serve.cc', 'inspect/data_files.cc',
  'inspect/inspect.cc', 'inspect/store_files.cc', 'pages/completions.cc', 'pages/help.cc', 'pages/man_page.cc',
  'qdrant/compare.cc', 'qdrant/journal.cc', 'qdrant/pages.cc', 'qdrant/plan.cc',
  include_directories: root_inc,
  cpp_args: cold_args,
  dependencies: [grape_dep, grape_program_deps],
  implicit_include_directories: false,
  install: true,
  # A path relative to the program, so that it finds libgrape.so in any prefix and without ldconfig.
  install_rpath: own_folder / '..' / get_option('libdir'),
)

if host_machine.system() != 'windows' and meson.can_run_host_binaries()
  subdir('pages')
endif
