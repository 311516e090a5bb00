# Finds the libraries that Grape needs: in the system, or else through the wraps in subprojects/. README.md has the
# details. Sets NAME_dep for each library, `flatc` and `has_leveldb_port`.

# header:    the system has the library if the compiler finds this header, and if `condition` holds after it
# package:   its name for pkg-config
# library:   its name for the linker, unless only headers are used
# is_static: a static library is preferred, so that libgrape.so needs no other libraries
# needs:     a library before it that it calls
libraries = {
  'snappy': {'header': 'snappy.h', 'package': 'snappy', 'library': 'snappy', 'is_static': true},
  'leveldb': {'header': 'leveldb/db.h', 'package': 'leveldb', 'library': 'leveldb', 'is_static': true,
    'needs': 'snappy'},
  'lz4': {'header': 'lz4.h', 'package': 'liblz4', 'library': 'lz4', 'is_static': true,
    'condition': 'LZ4_VERSION_NUMBER >= 10903'},
  # Older versions compute other checksums.
  'xxhash': {'header': 'xxhash.h', 'package': 'libxxhash', 'condition': 'XXH_VERSION_NUMBER >= 800'},
  'yyjson': {'header': 'yyjson.h', 'package': 'yyjson', 'library': 'yyjson', 'is_static': true,
    'condition': 'YYJSON_VERSION_HEX >= 0x000A00'},
  'utf8proc': {'header': 'utf8proc.h', 'package': 'libutf8proc', 'library': 'utf8proc', 'is_static': true},
}
if has_stemmers
  libraries += {
    'snowball': {'header': 'libstemmer.h', 'package': 'libstemmer', 'library': 'stemmer', 'is_static': true},
  }
endif
if has_command or get_option('bench')
  libraries += {
    'cli11': {'header': 'CLI/Version.hpp', 'package': 'CLI11', 'condition': 'CLI11_VERSION_MAJOR >= 2'},
    'zlib': {'header': 'zlib.h', 'package': 'zlib', 'library': 'z'},
  }
endif
if has_tests or get_option('portable_tests')
  libraries += {
    'json-c': {'header': 'json-c/json_c_version.h', 'package': 'json-c', 'library': 'json-c',
      'condition': 'JSON_C_VERSION_NUM >= 0x0E00'},
  }
endif

# Generated code compiles only with the headers of the flatc that wrote it.
flatc = find_program('flatc', native: true, version: '>=2.0.8', required: false)
fits_flatc = '0'
if flatc.found()
  parts = flatc.version().split('.')
  fits_flatc = ('FLATBUFFERS_VERSION_MAJOR == @0@ && FLATBUFFERS_VERSION_MINOR == @1@ && ' +
    'FLATBUFFERS_VERSION_REVISION == @2@').format(parts[0], parts[1], parts[2])
endif
libraries += {'flatbuffers': {'header': 'flatbuffers/base.h', 'package': 'flatbuffers', 'condition': fits_flatc}}

# Other versions give other tokens, so the wraps come first unless the system has the same ones.
prefers_wrap = {'utf8proc': not cpp.has_header('utf8proc.h',
  prefix: '#include <utf8proc.h>\n#if UTF8PROC_VERSION_MAJOR != 2 || UTF8PROC_VERSION_MINOR != 8\n#error\n#endif')}
if has_stemmers
  # Snowball has no version in its header. 2.1, whose stems are those of 2.2, added Yiddish, and 3.0 Estonian.
  stemmer = cpp.find_library('stemmer', static: true, required: false)
  prefers_wrap += {'snowball': (not stemmer.found() or
    not cpp.has_function('yiddish_UTF_8_stem', dependencies: stemmer) or
    cpp.has_function('estonian_UTF_8_stem', dependencies: stemmer))}
endif

# Systems often have only a shared yyjson, which libgrape.so would then need.
prefers_wrap += {'yyjson': true}

# The system's archives are optimised for speed, and are linked whole.
if is_edge
  prefers_wrap += {'lz4': true, 'snowball': true}
endif

# The libraries that must come from their wraps, and those that must not.
forced = []
barred = []
foreach name, library : libraries
  asked = get_option('force_fallback_for')
  if get_option('wrap_mode') == 'forcefallback' or name in asked or 'grape-' + name in asked
    forced += name
  elif get_option('wrap_mode') == 'nofallback'
    barred += name
  elif prefers_wrap.get(name, false) and subproject('grape-' + name, required: false).found()
    forced += name
  endif
endforeach

# LevelDB comes from its wrap unless an option asks for another build; storage/env/leveldb_mutex.h explains why.
leveldb_dirs = []
if get_option('leveldb_dir') != ''
  leveldb_dirs = [meson.project_source_root() / get_option('leveldb_dir')]
  if not import('fs').is_file(leveldb_dirs[0] / 'libleveldb.a')
    error('leveldb_dir: there is no libleveldb.a in', leveldb_dirs[0])
  endif
endif
has_leveldb_port = get_option('leveldb') == 'wrap' and leveldb_dirs == []
if has_leveldb_port and ('leveldb' in barred or not subproject('grape-leveldb', required: false).found())
  error('Grape needs LevelDB from the wrap grape-leveldb, because other builds can hang when memory runs out.',
    'packaging/dependencies/README.md explains how to build without a network.')
endif

found = {}
foreach name, library : libraries
  tries_system = name == 'leveldb' ? not has_leveldb_port : name not in forced
  tries_wrap = name == 'leveldb' ? has_leveldb_port : name not in barred
  needs = 'needs' in library ? [found[library['needs']]] : []
  result = dependency('', required: false)

  # The compiler must find the header even if pkg-config knows the library: a cross compiler does not search the
  # folders that pkg-config leaves out.
  if tries_system
    header = library['header']
    check = '#include <@0@>\n#if !(@1@)\n#error\n#endif'.format(header, library.get('condition', '1'))
    has_header = cpp.has_header(header, prefix: check)
    if has_header and library.get('is_static', false)
      result = cpp.find_library(library['library'], static: true, dirs: name == 'leveldb' ? leveldb_dirs : [],
        required: false)
    endif
    if not result.found()
      package = dependency(library['package'], method: 'pkg-config', include_type: 'system', allow_fallback: false,
        required: false)
      if package.type_name() == 'pkgconfig' and cpp.has_header(header, prefix: check, dependencies: package)
        result = 'library' in library ? package : package.partial_dependency(compile_args: true, includes: true)
      elif has_header
        result = 'library' in library ? cpp.find_library(library['library'], required: false) : declare_dependency()
      endif
    endif
  endif

  if not result.found() and tries_wrap and subproject('grape-' + name, required: false).found()
    wrap = subproject('grape-' + name)
    result = declare_dependency(include_directories: wrap.get_variable('headers'),
      compile_args: wrap.get_variable('header_args', []))
    flatc = wrap.get_variable('flatc', flatc)
    if 'library' in library
      wrap_args = ['-w', '-ffunction-sections', '-fdata-sections'] + wrap.get_variable('args', [])
      # As fast as Debian's builds, except in builds for debugging or for size.
      optimization = get_option('optimization') in ['0', 's'] and not has_sanitizer ? get_option('optimization') : '2'
      result = declare_dependency(dependencies: result,
        link_with: static_library('grape_' + name.underscorify(),
          wrap.get_variable('sources'),
          c_args: wrap_args + wrap.get_variable('header_args', []),
          cpp_args: wrap_args,
          include_directories: wrap.get_variable('includes', []),
          dependencies: [result, needs],
          override_options: ['c_std=gnu11', 'cpp_std=c++17', 'optimization=' + optimization, 'b_ndebug=true',
            'unity=' + (wrap.get_variable('is_one_unit', false) ? 'on' : 'off'), 'unity_size=100'],
          implicit_include_directories: false,
          gnu_symbol_visibility: 'hidden', pic: true,
        ),
      )
    endif
  endif

  if not result.found()
    error('Grape needs @0@, but can use neither a copy in the system nor the wrap grape-@0@.'.format(name),
      'The lines above say why; packaging/dependencies/README.md explains both ways.')
  endif
  found += {name: declare_dependency(dependencies: [result, needs])}
endforeach

if not has_leveldb_port
  warning('Grape is built with an unchanged LevelDB, as requested. If memory runs out inside LevelDB, other calls on',
    'that database can wait forever.')
endif

absent = dependency('', required: false)
# With threads, WebAssembly needs shared memory, which only pages with special headers get.
system_threads = system == 'emscripten' ? absent : dependency('threads')
leveldb_dep = declare_dependency(dependencies: [found['leveldb'], system_threads])
# Windows has no dlopen().
dl_dep = dependency('dl', required: false)
lz4_dep = found['lz4']
xxhash_dep = found['xxhash']
yyjson_dep = found['yyjson']
flatbuffers_dep = found['flatbuffers']
utf8proc_dep = found['utf8proc']
snowball_dep = found.get('snowball', absent)
cli11_dep = found.get('cli11', absent)
zlib_dep = found.get('zlib', absent)
json_c_dep = found.get('json-c', absent)
