http_client_sources = files('address.cc', 'client.cc', 'curl.cc')
