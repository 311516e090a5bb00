# Applies the options python_server and cluster: finds the libraries of grape-server. Sets has_server and libraft.
if not has_server and system == 'linux'
  # The dependencies of net/. An installation must not fail because of the server, so this also leaves out
  # versions of Protocol Buffers that it has never been compiled with.
  server_libraries = {'libuv': [], 'openssl': '>=3.0', 'libnghttp2': [], 'zlib': [], 'boost': '>=1.81',
    'yaml-cpp': '>=0.7', 'protobuf': ['>=3.21', '<3.22']}
  server_lacks = find_program('protoc', required: false).found() ? [] : ['protoc']
  foreach name, version : server_libraries
    if not dependency(name, version: version, required: false, allow_fallback: false).found()
      server_lacks += name
    endif
  endforeach
  has_server = server_lacks == []
  if not has_server
    warning('the Python package is built without `grape serve`, which needs:', ', '.join(server_lacks))
  endif
endif

# For the wheel. Copies of shared libraries would bring many further ones, and their symbols would replace those that
# the system's libcurl expects. From an archive, the linker takes only what the server calls, and exports nothing.
if get_option('python_server') == 'static'
  # Its name before libuv 1.45.
  uv = cpp.find_library('uv_a', static: true, required: false).found() ? 'uv_a' : 'uv'
  foreach name, archives : {'libuv': [uv], 'openssl': ['ssl', 'crypto'], 'libnghttp2': ['nghttp2'],
                            'yaml-cpp': ['yaml-cpp'], 'protobuf': ['protobuf'],
                            'libzstd': ['zstd']}
    parts = []
    foreach archive : archives
      parts += cpp.find_library(archive, static: true)
    endforeach
    # The flag drops the parts that the server does not call.
    meson.override_dependency(name, declare_dependency(dependencies: parts, link_args: '-Wl,--gc-sections',
      version: dependency(name, static: true).version()))
  endforeach
endif

libraft = dependency('', required: false)
if has_server and dependency('libzstd', required: get_option('cluster')).found()
  asked = get_option('force_fallback_for')
  if get_option('wrap_mode') != 'forcefallback' and 'raft' not in asked and 'grape-raft' not in asked
    # Older versions can lose committed entries, and newer ones free memory differently.
    libraft = dependency('raft', version: ['>=0.22.1', '<0.23'], include_type: 'system', required: false)
  endif
  tries_wrap = not libraft.found() and get_option('wrap_mode') != 'nofallback'
  if tries_wrap and subproject('grape-raft', required: false).found()
    wrap = subproject('grape-raft')
    # Without assertions, like Debian's build.
    libraft = declare_dependency(include_directories: wrap.get_variable('headers'),
      link_with: static_library('grape_libraft', wrap.get_variable('sources'),
        c_args: ['-w'] + wrap.get_variable('args'),
        include_directories: wrap.get_variable('includes'),
        override_options: ['c_std=gnu11', 'optimization=2', 'b_ndebug=true', 'unity=off'],
        implicit_include_directories: false,
      ),
    )
  endif
endif
if has_server and not libraft.found()
  cluster_needs = 'needs Zstandard, and libraft 0.22.1 from the system or from the wrap grape-raft'
  if get_option('cluster').enabled()
    error('cluster mode', cluster_needs)
  elif get_option('cluster').auto()
    warning('grape-server is built without cluster mode, which', cluster_needs)
  endif
endif
