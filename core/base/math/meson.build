# The functions in scores, from SLEEF or else from the C library.
sleef_dep = dependency('sleef', version: '>=3.5', method: 'pkg-config', required: get_option('sleef'),
  include_type: 'system')
has_sleef = sleef_dep.found()
sleef_headers = sleef_dep.partial_dependency(compile_args: true, includes: true)

math_args = []
math_target_libs = []
# MinGW does not align the AVX vectors that it passes on the stack.
if has_sleef and host_machine.cpu_family() == 'x86_64' and host_machine.system() != 'windows'
  math_args += '-DGRAPE_MATH_AVX'
  math_target_libs += static_library('grape_math_avx', 'avx.cc',
    cpp_args: '-mavx',
    dependencies: sleef_headers,
    kwargs: library_unit,
  )
endif

# The partial link (ld -r) for libgrape.a refuses shared libraries. So SLEEF is linked by its name, not by its
# path, and `sleef_partial_link_args` make that link find an empty archive with this name.
sleef_link = sleef_dep
sleef_partial_link_args = []
if has_sleef and host_machine.system() not in ['darwin', 'windows']
  sleef_link = [sleef_headers, declare_dependency(link_args: ['-L' + sleef_dep.get_variable('libdir'), '-lsleef'])]
  configure_file(output: 'libsleef.a', command: [find_program('ar'), 'rc', '@OUTPUT@'])
  sleef_partial_link_args += '-L' + meson.current_build_dir()
endif

core_libs += static_library('grape_math', has_sleef ? 'functions_sleef.cc' : 'functions_libc.cc',
  cpp_args: math_args,
  dependencies: sleef_link,
  link_with: math_target_libs,
  kwargs: library_unit,
)
