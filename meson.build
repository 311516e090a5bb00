project('grape', 'cpp', 'c',
  version: '0.5.0',
  license: 'Apache-2.0',
  meson_version: '>=1.13',
  # The tests and examples in C check that a program in C99 can use the library.
  default_options: ['cpp_std=c++23', 'c_std=c99', 'buildtype=release', 'warning_level=2', 'b_ndebug=false',
    # Compiles each target as one unit, so that its headers and templates are compiled once.
    'unity=on', 'unity_size=100'],
)

cpp = meson.get_compiler('cpp')
# The toolchains for devices are older, so a cross build may use GCC 12.
if cpp.get_id() == 'gcc' and not meson.is_cross_build() and cpp.version().version_compare('<16')
  error('Grape needs GCC 16 or later, but this is GCC @0@; set CC and CXX to another compiler'.format(cpp.version()))
endif
add_project_arguments('-Wall', '-Wextra', '-Wconversion', '-Wshadow', '-ffp-contract=off', language: ['c', 'cpp'])
if cpp.get_id() == 'clang'
  add_project_arguments('-Wthread-safety', language: 'cpp')
elif cpp.get_id() == 'gcc'
  # gcc then collects its garbage less often, and compiles faster. The code is the same.
  add_project_arguments('--param=ggc-min-heapsize=524288', language: 'cpp')
endif
# A unity build compiles several sources as one, so names in different files can shadow each other.
unity_args = cpp.get_supported_arguments('-Wno-shadow', '-Wno-subobject-linkage', '-Wno-maybe-uninitialized')
if get_option('unity') != 'off'
  add_project_arguments(unity_args, language: 'cpp')
endif
# Unity files name their sources by absolute paths, which must not reach __FILE__.
add_project_arguments(cpp.get_supported_arguments('-fmacro-prefix-map=@0@/='.format(meson.project_source_root())),
  language: ['c', 'cpp'])
is_32_bit = host_machine.cpu_family() in ['arm', 'x86']
if is_32_bit
  # Times after 2038, which glibc's default time_t cannot store on 32-bit systems. Notes about parameters that
  # gcc passes in another way than version 6 did are of no use here.
  add_project_arguments('-D_TIME_BITS=64', '-Wno-psabi', language: ['c', 'cpp'])
endif
system = host_machine.system()
has_sanitizer = get_option('b_sanitize') not in ['none', '']
# The build of ./dev sanitize-library, which compiles quickly and runs slowly.
is_slow_build = has_sanitizer and get_option('optimization') == '0'
is_edge = get_option('profile') == 'edge'
if is_edge
  add_project_arguments('-Os', '-ffunction-sections', '-fdata-sections', language: ['c', 'cpp'])
endif
if system == 'windows'
  add_project_arguments('-D_WIN32_WINNT=0x0A00', language: ['c', 'cpp'])
  # Programs then need no DLL of the compiler.
  add_project_link_arguments('-static', language: ['c', 'cpp'])
  if cpp.get_id() == 'gcc'
    # gcc does not align AVX vectors on the stack of Windows (bug 54412).
    add_project_arguments('-Wa,-muse-unaligned-vector-move', '-Wa,-mbig-obj', language: 'cpp')
  endif
endif
if system == 'emscripten'
  # Everything is linked into one module, so the position-independent code of the libraries would only be larger.
  add_project_arguments('-Xclang', '-mrelocation-model', '-Xclang', 'static', language: ['c', 'cpp'])
  # On 32-bit systems, clang would warn wherever an unsigned number is added to an iterator.
  add_project_arguments('-Wno-sign-conversion', '-Wno-sign-compare', language: 'cpp')
endif
if get_option('debug_checks')
  add_project_arguments('-DGRAPE_DEBUG_CHECKS', language: ['c', 'cpp'])
else
  # Meson would turn on the assertions of libstdc++, which slow down searches.
  add_project_arguments('-U_GLIBCXX_ASSERTIONS', language: 'cpp')
endif

# As a subproject, Grape is only a library.
has_command = get_option('command').disable_auto_if(
  system == 'emscripten' or (meson.is_subproject() and not get_option('python'))).allowed()
has_tests = get_option('tests') and not meson.is_subproject() and system != 'emscripten'
has_stemmers = get_option('stemmers').allowed()
has_sharing = get_option('sharing').require(system in ['linux', 'android'],
  error_message: 'sharing needs the sockets of Linux').allowed()
has_encryption = get_option('encryption').disable_auto_if(system in ['ios', 'emscripten']).allowed()
if not has_encryption
  add_project_arguments('-DGRAPE_WITHOUT_ENCRYPTION', language: 'cpp')
endif
has_archives = get_option('archives').disable_auto_if(is_edge or system == 'emscripten').allowed()
if not has_archives
  add_project_arguments('-DGRAPE_WITHOUT_ARCHIVES', language: 'cpp')
endif
if get_option('python') and not has_command
  error('the Python package contains the command grape, so -Dpython=true excludes -Dcommand=disabled')
endif

# Optimising the whole library at once makes it much smaller, but would take minutes for each test program.
is_optimised_whole = is_edge and not has_tests and cpp.has_link_argument('-flto')
if is_optimised_whole
  smallest = cpp.get_supported_arguments('-Oz', '-fno-asynchronous-unwind-tables', '-fmerge-all-constants',
    '-malign-data=abi')
  if cpp.get_id() == 'gcc'
    # A function costs more than gcc assumes, because it needs an entry for unwinding. The "expensive" optimisations
    # make the code larger.
    smallest += ['--param=uninlined-function-insns=8', '-fno-expensive-optimizations']
  endif
  add_project_arguments('-flto', smallest, language: ['c', 'cpp'])
  add_project_arguments('-fno-rtti', '-fno-sized-deallocation', language: 'cpp')
  # gcc 12 crashes in the link of the static library if it splits the code into partitions.
  add_project_link_arguments('-flto', smallest, cpp.get_supported_link_arguments('-flto-partition=one'),
    language: ['c', 'cpp'])
endif

# The inner loops of searches and imports get hot_args, so that they are fast in the quick builds for tests, too. Code
# whose speed does not matter gets cold_args. docs/design/0026-builds.md has the reasons.
hot_args = []
cold_args = []
if get_option('optimization') in ['g', '1']
  hot_args = ['-O2']
elif is_slow_build
  hot_args = ['-O1']
elif get_option('optimization') == '3' and not is_edge
  cold_args = ['-O1']
  # On x86, gcc clears and copies structs with `rep stos` and `rep movs`, which start more slowly than a call.
  add_project_arguments(cpp.get_supported_arguments('-mstringop-strategy=libcall'), language: 'cpp')
endif
version_args = ['-DGRAPE_VERSION="@0@"'.format(meson.project_version())]

root_inc = include_directories('.')
unit = {'include_directories': root_inc, 'implicit_include_directories': false}
library_unit = unit + {'gnu_symbol_visibility': 'hidden', 'pic': true}
subdir('packaging/dependencies')
subdir('schema')
subdir('storage')
subdir('core')
subdir('capi')
meson.override_dependency('grape', grape_dep)
# A disabler leaves out the tests that use it.
grape_program = disabler()
grape_demo = disabler()
page_examples = disabler()
# In a search path for libraries: the folder of the file that has the path. Windows looks there anyway.
own_folder = system == 'darwin' ? '@loader_path' : '$ORIGIN'
has_sqlite = get_option('sqlite').disable_auto_if(meson.is_subproject() or system not in ['linux', 'darwin']).require(
  cpp.has_header_symbol('sqlite3.h', 'sqlite3_vtab_in'),
  error_message: 'the plugin needs the headers of SQLite 3.38 or later').allowed()
if has_sqlite
  subdir('bindings/sqlite')
endif
if has_command
  subdir('core/base/system/command')
  subdir('tools/grape')
endif
has_server = get_option('server') or get_option('python_server') == 'static'
if has_server or get_option('python_server') == 'auto'
  subdir('packaging/server')
endif
if has_server
  subdir('net')
endif
if get_option('python')
  subdir('bindings/python')
endif
if system == 'emscripten'
  subdir('bindings/web')
endif
if not meson.is_subproject()
  if has_command and system == 'linux'
    subdir('examples')
  endif
  install_subdir('docs', install_dir: get_option('datadir') / 'doc' / 'grape', strip_directory: true)
  install_data('LICENSE', 'NOTICE', 'LICENSES.txt', install_dir: get_option('datadir') / 'doc' / 'grape')
endif
if get_option('bench')
  subdir('bench')
endif
if has_tests
  subdir('tests')
elif get_option('portable_tests')
  subdir('tests/portable')
endif
if has_tests or get_option('fuzz')
  subdir('fuzz')
endif
