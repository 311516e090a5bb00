# The generated headers. They are in this folder because programs include <json-c/json.h>.
configure_file(input: '..' / upstream / 'json.h.cmakein', output: 'json.h',
  configuration: {'JSON_H_JSON_PATCH': '', 'JSON_H_JSON_POINTER': ''})
configure_file(output: 'json_config.h', configuration: {'JSON_C_HAVE_INTTYPES_H': 1, 'JSON_C_HAVE_STDINT_H': 1})

config = {
  'SIZEOF_INT': '__SIZEOF_INT__', 'SIZEOF_INT64_T': 8, 'SIZEOF_LONG': '__SIZEOF_LONG__',
  'SIZEOF_LONG_LONG': '__SIZEOF_LONG_LONG__', 'SIZEOF_SIZE_T': '__SIZEOF_SIZE_T__',
  'SIZEOF_SSIZE_T': '__SIZEOF_SIZE_T__', 'STDC_HEADERS': 1,
}
foreach name : ['DECL_INFINITY', 'DECL_ISINF', 'DECL_ISNAN', 'DECL_NAN', 'FCNTL_H', 'LIMITS_H', 'OPEN', 'REALLOC',
                'SNPRINTF', 'STDARG_H', 'STDLIB_H', 'STRDUP', 'STRINGS_H', 'STRING_H', 'STRNCASECMP', 'SYS_STAT_H',
                'SYS_TYPES_H', 'UNISTD_H', 'VASPRINTF']
  config += {'HAVE_' + name: 1}
endforeach
configure_file(output: 'config.h', configuration: config)
