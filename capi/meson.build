# The C ABI, and the libraries libgrape.so and libgrape.a.
capi_sources = files(
  'backup.cc', 'buffer.cc', 'callback_embedder.cc', 'changes.cc', 'closed_database.cc', 'completion_queue.cc',
  'database.cc', 'error.cc', 'handle.cc', 'health.cc',
  'make_operation.cc', 'message.cc', 'options.cc', 'register_embedder.cc', 'request.cc',
  'restore.cc', 'restore_missing.cc', 'restore_on_server.cc',
  'rest.cc', 'simple_read.cc', 'simple_write.cc', 'submit.cc', 'texts.cc', 'values.cc', 'version.cc',
  'remote/backup_receiver.cc', 'remote/heartbeat.cc', 'remote/host_transport.cc', 'remote/protocol.cc',
  'remote/server_link.cc', 'remote/url.cc',
  'shared/connection.cc', 'shared/operation.cc', 'shared/protocol.cc', 'shared/server.cc',
  'shared/session.cc', 'shared/stopper.cc', 'shared/wire.cc',
  'arrow/column.cc', 'arrow/read.cc', 'arrow/table_builder.cc', 'arrow/upsert.cc',
)
# What grape_build_info() says about the options.
lacking = ''
foreach name, is_there : {'SLEEF': has_sleef, 'stemmers': has_stemmers, 'sharing': has_sharing,
                          'encryption': has_encryption, 'archives': has_archives,
                          'the port of LevelDB': has_leveldb_port}
  lacking += is_there ? '' : ', without ' + name
endforeach
capi_lib = static_library('grape_capi', capi_sources,
  cpp_args: ['-DGRAPE_LACKING="' + lacking + '"', '-DGRAPE_SHARED', '-DGRAPE_BUILDING'],
  dependencies: core_dep,
  kwargs: library_unit,
)

if system == 'emscripten'
  # Each module of WebAssembly has the library inside.
  grape_dep = declare_dependency(link_with: capi_lib, include_directories: include_directories('include'))
  subdir_done()
endif

# The library exports only the functions of its headers. It stays in memory after dlclose() (-z nodelete), because its
# threads may still be running.
shared_grape = {
  'objects': capi_lib.extract_all_objects(recursive: false),
  'dependencies': [core_dep, sleef_dep],
  'gnu_symbol_visibility': 'hidden',
}
library_version = {'soversion': '0', 'version': meson.project_version()}
if system == 'windows'
  shared_grape += {'name_prefix': '', 'link_args': '-Wl,--gc-sections'}
  library_version = {}
elif system in ['darwin', 'ios']
  shared_grape += {'link_args': '-Wl,-dead_strip'}
else
  elf_args = ['-Wl,--version-script=' + meson.current_source_dir() / 'grape.map', '-Wl,--gc-sections',
    '-Wl,-z,nodelete', '-Wl,-z,relro', '-Wl,-z,now']
  # Calls between its own functions must not reach another copy of the library.
  elf_args += '-Wl,-Bsymbolic'
  if system == 'android'
    # Newer phones have pages of 16 KiB, and an app can contain no library with a version in its name.
    elf_args += '-Wl,-z,max-page-size=16384'
    library_version = {}
  endif
  if is_edge
    # The stemmers' tables have many pointers. glibc reads packed relocations from version 2.36 on.
    glibc = cpp.get_define('__GLIBC_MINOR__', prefix: '#include <cstdlib>')
    if glibc != '' and glibc.to_int() >= 36
      elf_args += cpp.get_supported_link_arguments('-Wl,-z,pack-relative-relocs')
    endif
    # Templates give many functions the same code, which mold merges. The library compares no addresses of functions.
    # glibc refuses the packed relocations of mold 1.10, which Debian 12 has.
    mold = find_program('ld.mold', required: false, version: '>=2.40')
    if mold.found() and cpp.get_id() == 'gcc' and not meson.is_cross_build()
      # mold 2.40 cannot read the linker script by which GCC adds libatomic.
      elf_args += ['-fuse-ld=mold', '-fno-link-libatomic', '-Wl,--icf=all', '-ffunction-sections']
    endif
  endif
  shared_grape += {'link_args': elf_args, 'link_depends': files('grape.map')}
endif
grape_lib = shared_library('grape', install: true, kwargs: shared_grape + library_version)
grape_inc = include_directories('include', '../bindings/cpp')
grape_dep = declare_dependency(link_with: grape_lib, include_directories: grape_inc)
# For the native code of a binding that has the library inside, and does not export it.
grape_inside_dep = declare_dependency(link_with: capi_lib, include_directories: grape_inc,
  dependencies: [core_dep, sleef_dep],
  link_args: [system in ['linux', 'android'] ? ['-Wl,--exclude-libs,ALL', '-Wl,--gc-sections', '-Wl,-z,nodelete'] : [],
    is_optimised_whole ? ['-flto'] : []],
)
if meson.is_subproject()
  subdir('include/grape')
  subdir_done()
endif

# The static library consists of one object that exports the same symbols as the shared library. Its copy
# of LevelDB therefore cannot conflict with another one in the program. Sanitizers do not support this.
grape_archive = []
if not has_sanitizer and system == 'linux' and cpp.get_linker_id() == 'ld.bfd'
  grape_linked = executable('grape_linked', name_suffix: 'o',
    objects: capi_lib.extract_all_objects(recursive: false),
    dependencies: core_dep,
    link_args: ['-r', '-nostdlib', '-Wl,--force-group-allocation'] + sleef_partial_link_args +
      (is_optimised_whole ? cpp.get_supported_link_arguments('-flinker-output=nolto-rel') : []),
  )
  # objcopy hides global and weak symbols, but not unique ones, which C++ programs may also define. Only those
  # become weak: a linker takes nothing from a static libstdc++ for a weak reference. objcopy refuses an empty list.
  objcopy = [find_program('objcopy'), '--wildcard']
  readelf = run_command(cpp.cmd_array(), '-print-prog-name=readelf', check: true).stdout().strip()
  grape_unique = custom_target('grape_unique', input: grape_linked, output: 'grape_unique.txt', capture: true,
    command: ['sh', '-ec', 'all=$("$0" -Ws "$1"); echo "#"; echo "$all" | awk \'$5 == "UNIQUE" { print $NF }\'',
      readelf, '@INPUT@'],
  )
  grape_weak = custom_target('grape_weak', input: [grape_linked, grape_unique], output: 'grape_weak.o',
    command: [objcopy[0], '--weaken-symbols=@INPUT1@', '@INPUT0@', '@OUTPUT@'],
  )
  grape_object = custom_target('grape_object', input: grape_weak, output: 'grape.o',
    command: [objcopy, '--keep-global-symbol=grape_*', '@INPUT@', '@OUTPUT@'],
  )
  grape_archive = custom_target('grape_archive', input: grape_object, output: 'libgrape.a',
    command: [find_program('ar'), 'rcs', '@OUTPUT@', '@INPUT@'],
    build_by_default: true, install: true, install_dir: get_option('libdir'),
  )
elif not has_sanitizer
  # Other linkers cannot hide symbols in this way, so they get an ordinary archive. Meson adds the objects of all
  # libraries that are not installed.
  static_library('grape', objects: capi_lib.extract_all_objects(recursive: false), dependencies: core_dep,
    install: true)
endif

# The libraries of the system that programs link after libgrape.a.
static_needs = has_sleef ? ['sleef'] : []
static_needs += cpp.get_define('_LIBCPP_VERSION', prefix: '#include <cstddef>') == '' ? 'stdc++' : 'c++'
static_needs += {'linux': ['m', 'dl', 'pthread'], 'android': ['m', 'dl'], 'windows': ['bcrypt', 'pthread']}.get(system, [])
static_flags = []
foreach name : static_needs
  static_flags += '-l' + name
endforeach

install_headers('include/grape/arrow.h', 'include/grape/grape.h', 'include/grape/module.modulemap',
  'include/grape/values.h', '../bindings/cpp/grape.hpp', subdir: 'grape')
# `libraries` contains only -L and -l flags for libgrape, because cgo rejects other linker flags. Programs
# that link libgrape.a also need `libraries_private` (pkg-config --static).
import('pkgconfig').generate(
  name: 'grape', filebase: 'grape', description: 'An embedded vector database',
  version: meson.project_version(),
  libraries: ['-L${libdir}', '-lgrape'],
  libraries_private: static_flags,
)

# For find_package(grape) in CMake.
to_prefix = []
foreach part : get_option('libdir').split('/')
  to_prefix += '..'
endforeach
cmake_values = {
  'version': meson.project_version(),
  'includedir': get_option('includedir'),
  'to_prefix': '/'.join(to_prefix),
  'static_needs': ' '.join(static_needs),
}
foreach name : ['grape-config.cmake', 'grape-config-version.cmake']
  configure_file(input: 'cmake' / name + '.in', output: name, configuration: cmake_values,
    install_dir: get_option('libdir') / 'cmake' / 'grape', install_tag: 'devel')
endforeach
