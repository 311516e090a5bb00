#include "core/engine/verify/verify_fields.h"

#include <set>

#include "core/base/nomem.h"
#include "storage/blobs/blob_format.h"

namespace grape::engine::verify {

using base::Result;
using base::Status;

namespace {

class FieldVerifier {
  public:
    FieldVerifier(const read::ShardReader& reader,
                  const std::function<void(const std::string&)>& problem, reply::VerifyReply& out)
        : reader_(reader), problem_(problem), out_(out) {}

    void verify(const snapshot::Collection::Field& schema) {
        const snapshot::FieldSegments* segments = reader_.shard().state().field(schema.number);
        if (segments == nullptr) return say(schema, "the index is missing");
        uint64_t end = 0;
        for (const auto& segment : segments->files) {
            check(schema, segment->verify());
            if (segment->interval().low != end)
                say(schema, "its segments do not cover all versions");
            end = segment->interval().high;
            // A file can hold the segments of several indexes.
            const storage::Blob& file = segment->section().blob();
            if (!verified_files_.insert(file.identity().file_number).second) continue;
            const Status pages = file.verify();
            check(schema, pages);
            if (!pages.ok()) segment->section().look_for_damage();
            ++out_.files;
            out_.pages += file.identity().size_bytes / storage::blobs::kBlobPageBytes;
        }
        const query::FieldIndex* index = reader_.shard().field(schema.path);
        const snapshot::RowTable& rows = reader_.shard().state().rows;
        for (uint32_t row = 0; row < rows.high(); ++row) {
            if (!rows.alive(row) || rows.payload_version(row) <= index->covered_after) continue;
            check(schema, verify_row(schema, *index, row));
        }
    }
    bool lacks_memory() const { return lacks_memory_; }

  private:
    // Checks that a row has exactly one entry in the index, and that the entry matches its payload.
    Status verify_row(const snapshot::Collection::Field& schema, const query::FieldIndex& index,
                      uint32_t row) {
        GRAPE_ASSIGN(const std::string payload, reader_.shard().payload(row));
        extract_field(payload::PayloadView(payload), schema.path, schema.type, wanted_);
        const uint64_t version = reader_.shard().state().rows.payload_version(row);
        size_t entries = 0;
        for (const auto& source : index.sources) {
            GRAPE_ASSIGN(const bool found, source->read(row, version, stored_));
            entries += found ? 1 : 0;
            // Entries of version 0.4 have no forms.
            if (stored_.facts.form == index::field::ValueForm::unknown)
                stored_.facts.form = wanted_.facts.form;
            if (found && !same()) {
                say(schema, base::cat("the values of row ", row, " do not match its payload"));
            }
        }
        if (entries != 1)
            say(schema, base::cat("row ", row, " has ", entries, " entries (expected 1)"));
        return {};
    }
    bool same() const {
        if (!(wanted_.facts == stored_.facts) || wanted_.size() != stored_.size()) return false;
        for (size_t i = 0; i < wanted_.size(); ++i) {
            if (wanted_[i] != stored_[i]) return false;
        }
        return true;
    }
    void check(const snapshot::Collection::Field& schema, const Status& status) {
        lacks_memory_ |= status.code() == base::Code::nomem;
        if (!status.ok()) say(schema, status.to_string());
    }
    void say(const snapshot::Collection::Field& schema, const std::string& text) {
        problem_(base::cat("collection '", reader_.collection().name(), "': payload index of '",
                           schema.path.to_string(), "': ", text));
    }

    const read::ShardReader& reader_;
    const std::function<void(const std::string&)>& problem_;
    reply::VerifyReply& out_;
    std::set<uint64_t> verified_files_;
    index::field::FieldValues wanted_, stored_;
    bool lacks_memory_ = false;
};

}  // namespace

Status verify_fields(const read::ShardReader& reader,
                     const std::function<void(const std::string&)>& problem,
                     reply::VerifyReply& out) {
    FieldVerifier verifier(reader, problem, out);
    for (const snapshot::Collection::Field& schema : reader.collection().fields())
        verifier.verify(schema);
    return verifier.lacks_memory() ? base::out_of_memory() : Status();
}

}  // namespace grape::engine::verify
