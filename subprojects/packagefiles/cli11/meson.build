project('grape-cli11', version: '2.1.2', license: 'BSD-3-Clause')

headers = include_directories('CLI11-2.1.2/include', is_system: true)
