project('grape-cli11', version: '2.4.1', license: 'BSD-3-Clause')

headers = include_directories('CLI11-2.4.1/include', is_system: true)
