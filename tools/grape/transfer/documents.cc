#include "tools/grape/transfer/documents.h"

#include <algorithm>
#include <cerrno>
#include <set>

#include "core/base/system/command/user_files.h"
#include "core/base/utf8.h"
#include "tools/grape/input/encoding.h"
#include "tools/grape/input/file_format.h"
#include "tools/grape/input/text_file.h"

namespace grape::cli::transfer {
namespace {

using Visited = std::set<std::pair<uint64_t, uint64_t>>;

int list_names(const std::string& path, std::vector<std::string>& names) {
    return base::system::list({base::system::kNoHandle, path.c_str()}, names);
}

// A pipe, a device, or a link to nothing.
bool is_special(const std::string& path) {
    base::system::Attributes attributes;
    const int error =
        base::system::read_attributes({base::system::kNoHandle, path.c_str()}, attributes);
    return error == 0 ? attributes.kind == base::system::Attributes::Kind::other
                      : base::system::is_missing(error);
}

// A folder that cannot be read is an error, because its documents would count as deleted.
void add_folder(const std::string& path, Visited& visited, Folder& out) {
    std::vector<std::string> names;
    base::system::command::OwnedHandle handle;
    base::system::Attributes attributes;
    int error = list_names(path, names);
    if (error == 0) error = open_input(path, handle, attributes);
    if (error != 0) throw support::system_failure("cannot read", path, error);
    if (!visited.emplace(attributes.device, attributes.number).second) return;
    std::ranges::sort(names);
    for (const std::string& name : names) {
        if (name.starts_with('.')) continue;
        const std::string whole = support::cat(path, '/', name);
        constexpr std::string_view kEndings = " md markdown mdx txt text rst adoc org ";
        if (is_folder(whole)) {
            add_folder(whole, visited, out);
        } else if (kEndings.find(support::cat(' ', input::format_name(name), ' ')) !=
                       kEndings.npos &&
                   !is_special(whole)) {
            out.documents.push_back(whole);
        } else {
            ++out.other_files;
        }
    }
}

}  // namespace

bool is_folder(const std::string& path) {
    std::vector<std::string> names;
    const int error = list_names(path, names);
    return error == 0 || error == EACCES;
}

Folder list_documents(const std::string& path) {
    Folder out;
    Visited visited;
    add_folder(path, visited, out);
    return out;
}

std::string read_document(const std::string& path) {
    const input::InputFile file = input::open_unpacked(path);
    std::string text(static_cast<size_t>(file.size_bytes()), '\0');
    file.read_at(0, text.data(), text.size());
    input::Decoder(input::encoding_of_file(file)).convert(text, 0);
    if (text.starts_with(input::kByteOrderMark)) text.erase(0, input::kByteOrderMark.size());
    if (!base::is_utf8(text))
        throw file.wrong("not UTF-8; convert the file, for example with iconv");
    for (size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '\r' && text[i + 1] != '\n') text[i] = '\n';
    }
    std::erase(text, '\r');
    return text;
}

std::vector<Passage> passages_of(std::string_view text) {
    constexpr size_t kBytesMax = 1000;
    std::vector<Passage> out;
    for (uint64_t line = 1; !support::trimmed(text).empty();) {
        size_t size = std::min(text.find_first_not_of(" \t\n"), text.size());
        if (size == 0) {
            // A passage ends before a heading, or else at the last of the best kind of break.
            const std::string_view start = text.substr(0, kBytesMax);
            size = start.size();
            while (size < text.size() && (text[size] & 0xC0) == 0x80) --size;
            for (const std::string_view mark : {" ", "\n", ". ", "\n\n"}) {
                const size_t found = start.rfind(mark);
                if (text.size() > kBytesMax && found != start.npos && found >= kBytesMax / 4)
                    size = found + 1;
            }
            size = std::min(size, start.find("\n\n#", kBytesMax / 10));
            out.push_back({std::string(support::trimmed(text.substr(0, size))), line});
        }
        line += static_cast<uint64_t>(std::ranges::count(text.substr(0, size), '\n'));
        text.remove_prefix(size);
    }
    return out;
}

}  // namespace grape::cli::transfer
