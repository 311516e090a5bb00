http_client_sources = files('client.cc', 'curl.cc')
