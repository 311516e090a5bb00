project('grape-rapidjson', version: '1.1.0', license: 'MIT')

headers = include_directories('rapidjson-1.1.0/include', is_system: true)
