// Reads an input as each part of an archive, below its checksums: as a head, as changes, and as a
// table. The first byte of a table's input is the size of its one block, and the rest its index.
#include "core/base/checksum.h"
#include "fuzz/target.h"
#include "storage/archive/last_writes.h"
#include "storage/archive/state.h"
#include "storage/objects/xml.h"

namespace grape::storage::archive {
namespace {

using base::Status;

// Has the same bytes under every name.
class OneObject final : public objects::ObjectStore {
  public:
    explicit OneObject(std::string bytes) : bytes_(std::move(bytes)) {}

    const std::string& address() const override { return address_; }
    bool is_remote() const override { return false; }
    Status read(std::span<const objects::Range> ranges, const objects::Stop&) override {
        for (const objects::Range& each : ranges) {
            fuzz_check(each.offset + each.out.size() <= bytes_.size());
            std::copy_n(&bytes_[static_cast<size_t>(each.offset)], each.out.size(),
                        each.out.begin());
        }
        return {};
    }
    base::Result<objects::Versioned> get(const std::string&, const objects::Stop&) override {
        return unused();
    }
    Status list(const std::string&, const std::string&,
                const std::function<bool(const objects::Listed&)>&, const objects::Stop&) override {
        return unused();
    }
    std::unique_ptr<objects::Upload> upload(const std::string&, const objects::Stop&) override {
        return nullptr;
    }
    base::Result<std::string> replace(const std::string&, std::string_view, const std::string&,
                                      const objects::Stop&) override {
        return unused();
    }
    Status remove(std::span<const std::string>, const objects::Stop&) override { return unused(); }

  private:
    static Status unused() { return Status::make_internal("a state only reads ranges"); }
    const std::string bytes_, address_ = "fuzz";
};

void read_as_head(std::string_view input) {
    std::string bytes = base::cat(encode_head({}).substr(0, 12), input);
    base::append_le(bytes, base::checksum(bytes));
    const base::Result<Head> head = decode_head(bytes);
    if (!head.ok()) return;
    static_cast<void>(head->lifetime.cutoff(head->keep_ms));
    const std::string again = encode_head(*head), name = head->period.outline.name();
    fuzz_check(encode_head(*decode_head(again)) == again && Outline::of_name(name)->name() == name);
}

void read_as_last_writes(std::string_view input) {
    std::string bytes = base::cat(encode_last_writes({}).substr(0, 8), input);
    base::append_le(bytes, base::checksum(bytes));
    const std::string again = encode_last_writes(decode_last_writes(bytes));
    fuzz_check(encode_last_writes(decode_last_writes(again)) == again);
}

void read_state(std::string stored, const Period& period) {
    const auto fetcher =
        std::make_shared<Fetcher>(std::make_shared<OneObject>(std::move(stored)), nullptr);
    const auto state = State::open(fetcher, period, {}, nullptr);
    fuzz_check(state.ok() || state.status().code() == base::Code::corrupt);
    if (!state.ok()) return;
    std::optional<std::string> before;
    const Status scanned = scan(**state, "", [&](std::string_view key, std::string_view value) {
        const auto found = (*state)->get(key);
        fuzz_check((!before || *before < key) && found.ok() && *found == value);
        before = key;
        return Status();
    });
    fuzz_check(scanned.ok() || scanned.code() == base::Code::corrupt);
    static_cast<void>((*state)->objects());
}

void read_as_changes(std::string_view input) {
    Object object{1, 1, Kind::changes};
    const std::string stored = *BlockCodec::of(object, nullptr)->encode(input, 0);
    object.size_bytes = stored.size();
    read_state(stored, {{}, 1, {}, {{object, {}, 0}}});
}

void read_as_table(std::string_view input) {
    if (input.empty()) return;
    Object object{1, 1, Kind::table};
    const BlockCodec codec = *BlockCodec::of(object, nullptr);
    const std::string_view entries = input.substr(1, static_cast<uint8_t>(input[0]));
    std::string stored = *codec.encode(entries, 0);
    const uint64_t index_offset = stored.size();
    stored += *codec.encode(input.substr(1 + entries.size()), index_offset);
    object.size_bytes = stored.size();
    for (const uint64_t tail_offset : {uint64_t{0}, index_offset})
        read_state(stored, {{}, 1, {{object, tail_offset, index_offset}}, {}});
}

}  // namespace
}  // namespace grape::storage::archive

GRAPE_FUZZ_TARGET(archive)(const uint8_t* data, size_t size) {
    namespace archive = grape::storage::archive;
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    archive::read_as_head(input);
    archive::read_as_last_writes(input);
    archive::read_as_changes(input);
    archive::read_as_table(input);
    static_cast<void>(archive::Object::of_name(input));
    static_cast<void>(archive::Outline::of_name(input));
    static_cast<void>(grape::storage::objects::element_text(input, "Key"));
    return 0;
}
