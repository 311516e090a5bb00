foreach name : ['__init__.py', 'decoding.py', 'docx.py', 'html.py', 'limits.py', 'output.py', 'pdf.py', 'pdf_layout.py']
  package_files += fs.copyfile(name, kwargs: package_file + {'install_dir': package_dir / '_documents'})
endforeach
