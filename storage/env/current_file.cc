#include "storage/env/current_file.h"

#include <cstring>

#include "storage/env/page_file.h"

namespace grape::storage::env {
namespace {

using base::Result;
using base::Status;

constexpr std::string_view kManifestPrefix = "MANIFEST-";
constexpr uint64_t kClosed = 1;

Status rename_over(EnvContext& context, const base::Path& from, const base::Path& to) {
    size_t ignored = 0;
    const int fault =
        context.faults == nullptr
            ? 0
            : context.faults->before(base::FileOperation::create, to.text(), &ignored);
    if (fault != 0) return base::errno_status(fault, "rename", to.text());
    GRAPE_TRY(base::replace_file(from, to));
    return base::sync_directory(context.directory, context.faults);
}

Status write_page(EnvContext& context, const StoreRoot& root) {
    uint8_t page[kStorePageBytes] = {};
    std::string text = manifest_name(root.manifest) + "\n";
    base::append_le(text, root.manifest_bytes);
    base::append_le(text, root.first_log);
    base::append_le<uint64_t>(text, root.closed ? kClosed : 0);
    text += root.lost;
    std::memcpy(page + kStorePageHeaderBytes, text.data(), text.size());
    GRAPE_ASSIGN(const FileIdentity identity, context.identity({FileKind::current, 0}));
    seal_page(page, identity, {0, static_cast<uint32_t>(text.size()), true});
    GRAPE_TRY(encrypt_page(page, identity));
    // LevelDB may just have written its own version of CURRENT to a temporary file with this name.
    // Delete that version, because it lacks Grape's data.
    const base::Path temporary = context.path_of(base::numbered_name(root.manifest, ".dbtmp"));
    GRAPE_TRY(base::remove_file(temporary, context.faults));
    GRAPE_ASSIGN(base::File file,
                 base::File::open(temporary, base::File::Mode::create, context.faults));
    GRAPE_TRY(file.write_at(0, base::Bytes(page)));
    GRAPE_TRY(file.sync());
    auto written = base::share(std::move(file));
    context.of_current.set(nullptr, 0, 0);  // Windows cannot replace an open file
    GRAPE_TRY(rename_over(context, temporary, context.path_of("CURRENT")));
    constexpr size_t kChecksumAt = kStorePageHeaderBytes - sizeof(uint64_t);
    context.of_current.set(std::move(written), kChecksumAt,
                           base::load_le<uint64_t>(page + kChecksumAt));
    return {};
}

Status replace(EnvContext& context, StoreRoot root) {
    GRAPE_TRY(context.latch.status());
    root.lost = context.lost.encode();
    GRAPE_TRY(context.latch.keep(write_page(context, root)));
    context.root = std::move(root);
    return {};
}

}  // namespace

std::string manifest_name(uint64_t number) {
    return std::string(kManifestPrefix) + base::numbered_name(number, "");
}

Result<StoreRoot> read_current(const EnvContext& context) {
    const std::string path = context.path_of("CURRENT").text();
    GRAPE_ASSIGN(const std::unique_ptr<PageReader> reader, open_page_reader(context, path));
    char bytes[kStorePagePayloadBytes];
    GRAPE_ASSIGN(const size_t size, reader->read(0, sizeof(bytes), bytes));
    const std::string_view text(bytes, size), name = text.substr(0, text.find('\n'));
    base::ByteReader in(text);
    in.bytes(name.size() + 1);
    const FileName manifest = parse_file_name(name);
    StoreRoot root;
    root.manifest = manifest.number;
    // Version 0.1 wrote only the name. Its stores are read for an upgrade, but never changed.
    if (!in.at_end() || !context.directory.is_read_only()) {
        root.manifest_bytes = in.le<uint64_t>();
        root.first_log = in.le<uint64_t>();
        root.closed = in.le<uint64_t>() == kClosed;
        root.lost = in.rest();
    }
    if (!in.ok() || manifest.kind != FileKind::manifest || name != manifest_name(manifest.number)) {
        return Status::make_corrupt(path, ": does not name a manifest");
    }
    return root;
}

Status switch_manifest(EnvContext& context) {
    const ManifestEnd end = context.manifest_end;
    return replace(context, {end.number, end.bytes, context.logs.first_after(0), false});
}

Status allow_removal(EnvContext& context, const FileName& file) {
    const StoreRoot& root = context.root;
    const ManifestEnd end = context.manifest_end;
    // CURRENT does not name the newest manifest yet. It can stay as it is: until LevelDB switches
    // to the new manifest, it removes no file that the old one needs.
    if (root.manifest == 0 || root.manifest != end.number) return {};
    const bool first_log = file.kind == FileKind::log && file.number >= root.first_log;
    if (end.bytes == root.manifest_bytes && !first_log) return {};
    const uint64_t gone = file.kind == FileKind::log ? file.number : 0;
    return replace(context, {end.number, end.bytes, context.logs.first_after(gone), false});
}

Status save_lost_ranges(EnvContext& context) {
    const bool is_saved = context.root.manifest == 0 || context.root.lost == context.lost.encode();
    return is_saved ? Status() : replace(context, context.root);
}

Status mark_closed(EnvContext& context) {
    const ManifestEnd end = context.manifest_end;
    if (context.root.manifest == 0 || context.root.manifest != end.number) return {};
    return replace(context, {end.number, end.bytes, context.logs.first_after(0), true});
}

}  // namespace grape::storage::env
