# Each CPU target has its own library, so that only its source is compiled with the target's flags.
# With -fno-math-errno, sqrt compiles to an instruction instead of a function call. Most of the time of a
# search is spent here, so -Dprofile=edge optimises for speed, too.
vector_kernel_args = ['-fno-math-errno'] + hot_args
if is_edge
  # Only loops are worth their padding.
  vector_kernel_args += cpp.get_supported_arguments('-O2', '-fexpensive-optimizations', '-fno-align-functions',
    '-fno-align-jumps', '-fno-align-labels')
endif
# zig does not enable the wide registers together with AVX-512.
wide = cpp.get_id() == 'clang' ? cpp.get_supported_arguments('-mevex512') : []
vector_targets = {}
if host_machine.cpu_family() == 'x86_64'
  vector_targets = {
    'sse41': ['-msse4.1'],
    'avx2': ['-mavx2', '-mf16c'],
    'avx512': ['-mavx512f', '-mavx512bw', '-mavx512vl', '-mavx512dq', wide],
  }
elif host_machine.cpu_family() == 'aarch64' and host_machine.endian() == 'little'
  vector_targets = {'neon': []}
elif system == 'emscripten'
  # Emscripten translates the intrinsics of SSE to the SIMD instructions of WebAssembly, with the same results.
  vector_targets = {'sse41': ['-msse4.1']}
endif

# gcc 12 reports false warnings about uninitialised variables in its own AVX-512 header (GCC bug 105593).
# clang compiles the same file with these warnings enabled.
if cpp.get_id() == 'gcc' and 'avx512' in vector_targets
  vector_targets += {'avx512': vector_targets['avx512'] + ['-Wno-uninitialized', '-Wno-maybe-uninitialized']}
endif

vector_target_libs = []
foreach target, flags : vector_targets
  vector_target_libs += static_library('grape_vector_' + target,
    'distance_' + target + '.cc',
    cpp_args: vector_kernel_args + flags,
    kwargs: library_unit,
  )
endforeach

# Distance functions for quantised vectors (codes/), also with one library for each CPU target.
vector_code_targets = {}
if host_machine.cpu_family() == 'x86_64'
  vector_code_targets = {
    'sse41': ['-msse4.1'],
    'avx2': ['-mavx2'],
    'avx512': ['-mavx512f', '-mavx512bw', wide],
    'vnni': ['-mavx512f', '-mavx512bw', '-mavx512vnni', wide],
  }
  if cpp.get_id() == 'gcc'
    foreach target : ['avx512', 'vnni']
      vector_code_targets += {target: vector_code_targets[target] + ['-Wno-uninitialized', '-Wno-maybe-uninitialized']}
    endforeach
  endif
elif host_machine.cpu_family() == 'aarch64' and host_machine.endian() == 'little'
  has_dotprod = cpp.get_define('__ARM_FEATURE_DOTPROD') != ''
  vector_code_targets = {'neon': [],
    'dotprod': has_dotprod ? [] : cpp.first_supported_argument('-march=armv8.2-a+dotprod', '-mcpu=generic+dotprod')}
elif system == 'emscripten'
  vector_code_targets = vector_targets
endif
foreach target, flags : vector_code_targets
  vector_target_libs += static_library('grape_vector_code_' + target,
    'codes/code_' + target + '.cc',
    cpp_args: vector_kernel_args + flags,
    kwargs: library_unit,
  )
endforeach

core_libs += static_library('grape_vector',
  'convert.cc', 'datatype.cc', 'dispatch.cc', 'distance_scalar.cc', 'packed.cc', 'sparse.cc',
  'codes/code_dispatch.cc', 'codes/code_scalar.cc', 'codes/rotation.cc',
  'codes/wide_codes.cc',
  cpp_args: vector_kernel_args,
  link_with: vector_target_libs,
  kwargs: library_unit,
)
