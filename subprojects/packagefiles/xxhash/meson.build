project('grape-xxhash', version: '0.8.3', license: 'BSD-2-Clause')

# Grape defines XXH_INLINE_ALL, so there is nothing to compile.
headers = include_directories('xxHash-0.8.3', is_system: true)
