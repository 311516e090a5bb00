#include "tools/grape/commands/imported_export.h"

#include <cstring>
#include <random>

#include "core/base/system/files.h"
#include "core/base/system/permissions.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {

bool ImportedExport::suits(const std::string& path) {
    base::system::Attributes file;
    if (base::system::read_attributes({base::system::kNoHandle, path.c_str()}, file) != 0 ||
        file.kind != base::system::Attributes::Kind::file)
        return false;
    const std::string name = path.substr(path.find_last_of(base::system::kSeparators) + 1);
    if (name.contains(".snapshot") || name.contains(".tar")) return false;
    const Result<Database> opened = Database::open(path);
    return !opened && opened.error().status == GRAPE_E_INVALID;
}

ImportedExport::Folder::Folder() {
    if (const int error = base::system::temporary_folder(path))
        throw support::Failure(support::Exit::io, support::cat("TMPDIR: ", std::strerror(error)));
    path += support::cat("/grape-restore-", uint64_t{std::random_device()()});
    if (const int error =
            base::system::make_directory({base::system::kNoHandle, path.c_str()},
                                         base::system::Permissions::owner_only().bits()))
        throw support::Failure(support::Exit::io, support::cat(path, ": ", std::strerror(error)));
}

ImportedExport::Folder::~Folder() {
    base::system::remove_tree({base::system::kNoHandle, path.c_str()});
}

ImportedExport::ImportedExport(const std::string& path, std::string collection,
                               bool is_for_new_database) {
    if (collection.empty()) {
        collection = path.substr(path.find_last_of(base::system::kSeparators) + 1);
        collection.resize(std::min(collection.find('.', 1), collection.size()));
    }
    syntax::Command import = import_command();
    for (const char* const name : {"no-archive", "no-key"})
        import.options.push_back({.name = name, .help = ""});
    std::vector<std::string> words = {"--create", "--no-archive", "--durability=none"};
    if (!is_for_new_database) words.insert(words.end(), {"--no-optimize", "--no-key"});
    words.insert(words.end(), {"--", database(), collection, path});
    support::Output nowhere = support::Output::discarding();
    run_import(syntax::Arguments(import, words), nowhere);
}

}  // namespace grape::cli::commands
