project('grape-leveldb', 'cpp', version: '1.23', license: 'BSD-3-Clause')

upstream = 'leveldb-1.23'
# System folders are searched last, so Grape's port/port.h replaces LevelDB's.
headers = [include_directories('.'), include_directories(upstream / 'include', is_system: true)]
header_args = ['-DGRAPE_LEVELDB_PORT']
includes = include_directories(upstream, is_system: true)

# Without an Env and without util/cache.cc: Grape has its own.
sources = files('port/port.cc')
foreach folder, names : {
  'db': ['builder', 'db_impl', 'db_iter', 'dbformat', 'filename', 'log_reader', 'log_writer', 'memtable',
         'table_cache', 'version_edit', 'version_set', 'write_batch'],
  'table': ['block', 'block_builder', 'filter_block', 'format', 'iterator', 'merger', 'table', 'table_builder',
            'two_level_iterator'],
  'util': ['arena', 'bloom', 'coding', 'comparator', 'crc32c', 'env', 'filter_policy', 'hash', 'logging', 'options',
           'status'],
}
  foreach name : names
    sources += files(upstream / folder / name + '.cc')
  endforeach
endforeach
is_one_unit = true

# std::bad_alloc must pass through LevelDB without running its destructors, which expect finished changes. At link
# time, an optimiser would conclude that LevelDB cannot throw, and remove Grape's handlers.
args = ['-funwind-tables', '-fno-lto']
# Emscripten does not accept -fno-exceptions after -fwasm-exceptions.
args += host_machine.system() == 'emscripten' ? '-fignore-exceptions' : '-fno-exceptions'
sanitizers = get_option('b_sanitize')
# UndefinedBehaviorSanitizer needs the types of the objects that Grape calls.
if not sanitizers.contains('undefined')
  args += '-fno-rtti'
endif
# Only ThreadSanitizer needs to see LevelDB. The others would make its build and the tests slower.
if sanitizers.contains('address') or sanitizers.contains('undefined')
  args += '-fno-sanitize=all'
endif
