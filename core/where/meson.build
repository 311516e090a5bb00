where_sources = files('expression.cc', 'scanner.cc')
