# Tests the Python package in the build folder. Builds with sanitizers skip them, because Python cannot load
# their library.
upsert_memory = executable('upsert_memory', 'upsert_memory.c', dependencies: grape_dep,
  implicit_include_directories: false)
# These need more packages than tests/requirements.txt has.
extra_files = ['formats_test.py', 'pages_test.py', 'qdrant_test.py', 'questions_test.py', 'tables_test.py',
  'tokens_test.py', 'awaited_test.py', 'scans_test.py', 'decimals_test.py', 'documents_test.py',
  'conversions_test.py']
# These take long.
extra_files += ['datatypes_test.py', 'deleting_test.py', 'indexes_test.py', 'multi_index_test.py', 'recall_test.py']
extra_files += ['undoing_test.py', 'batch_threads_test.py', 'bytes_test.py', 'real_queries_test.py']
extra_files += ['short_runs_test.py', 'lists_test.py', 'screening_test.py', 'pairs_test.py']
release_files = ['deleting_test.py', 'multi_index_test.py', 'recall_test.py', 'undoing_test.py', 'real_queries_test.py']
foreach name : ['aio_test.py', 'arguments_test.py', 'batches_test.py', 'paging_test.py', 'deleting_test.py',
                'collection_test.py', 'database_test.py', 'directory_test.py', 'readonly_test.py',
                'documentation_test.py', 'embedders_test.py', 'pages_test.py', 'process_test.py',
                'indexes_test.py', 'multi_index_test.py', 'qdrant_test.py', 'recall_test.py',
                'languages_test.py', 'tokens_test.py', 'tables_test.py', 'formats_test.py', 'questions_test.py',
                'calls_test.py', 'datatypes_test.py', 'searches_test.py', 'values_test.py', 'zero_vectors_test.py',
                'host_test.py', 'places_test.py', 'guest_test.py', 'shortage_test.py', 'stop_test.py',
                'expired_test.py', 'mishaps_test.py', 'columns_test.py', 'awaited_test.py',
                'payloads_test.py', 'numbers_test.py', 'scans_test.py', 'undoing_test.py', 'decimals_test.py',
                'json_test.py', 'batch_threads_test.py', 'bytes_test.py', 'real_queries_test.py',
                'short_runs_test.py', 'lists_test.py', 'reopening_test.py', 'ask_test.py', 'providers_test.py',
                'documents_test.py', 'conversions_test.py', 'typos_test.py', 'patterns_test.py', 'equality_test.py',
                'rounding_test.py', 'screening_test.py', 'spellings_test.py', 'pairs_test.py',
                'small_test.py']
  test('python_' + name.split('_')[0], from_path, args: ['pytest', files(name)],
    env: {'GRAPE_PACKAGE': package_parent / 'grapedb', 'GRAPE_UPSERT_MEMORY': upsert_memory.full_path()},
    depends: [package_lib, package_module, package_program, package_files, upsert_memory],
    suite: ['integration'] + (name in extra_files ? ['extra'] : []) + (name in release_files ? ['release'] : []),
    timeout: 120)
endforeach
