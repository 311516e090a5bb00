# libcrypto and PKCS#11 modules are loaded at run time, so they are not dependencies.
crypto_lib = static_library('grape_storage_crypto',
  'key.cc', 'keyring.cc', 'keys_file.cc', 'libcrypto.cc', 'master_key.cc', 'pkcs11.cc',
  include_directories: root_inc,
  dependencies: base_dep,
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
crypto_dep = declare_dependency(link_with: crypto_lib, dependencies: base_dep)
