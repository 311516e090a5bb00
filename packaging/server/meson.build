# Applies the option python_server: finds the libraries of grape-server. Sets has_server and system_curl_lib.
if not has_server and system == 'linux'
  # The dependencies of net/. An installation must not fail because of the server, so this also leaves out
  # versions of Protocol Buffers that it has never been compiled with.
  server_libraries = {'libuv': [], 'openssl': '>=3.0', 'libnghttp2': [], 'zlib': [], 'boost': '>=1.81',
    'libarchive': [], 'libcurl': '>=7.85', 'yaml-cpp': '>=0.7', 'protobuf': ['>=3.21', '<3.22']}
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

if has_server
  system_curl_lib = static_library('grape_system_curl', 'system_curl.cc',
    include_directories: root_inc,
    dependencies: base_dep,
    implicit_include_directories: false,
  )
endif

# For the wheel. Copies of shared libraries would bring 31 further ones, and their symbols would replace those that
# the system's libcurl expects. From an archive, the linker takes only what the server calls, and exports nothing.
if get_option('python_server') == 'static'
  foreach name, archives : {'libuv': ['uv_a'], 'openssl': ['ssl', 'crypto'], 'libnghttp2': ['nghttp2'],
                            'libarchive': ['archive'], 'yaml-cpp': ['yaml-cpp'], 'protobuf': ['protobuf']}
    parts = []
    foreach archive : archives
      parts += cpp.find_library(archive, static: true)
    endforeach
    # The flag drops the formats of libarchive other than tar, which need further libraries.
    meson.override_dependency(name, declare_dependency(dependencies: parts, link_args: '-Wl,--gc-sections',
      version: dependency(name, static: true).version()))
  endforeach
  meson.override_dependency('libcurl', declare_dependency(link_with: system_curl_lib))
endif
