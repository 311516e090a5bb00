// A blob in memory, for a section that is written and then read once. Compaction uses it to merge
// an in-memory segment in the same way as segments in files.
//
// Not thread-safe: the writer belongs to one thread. The finished blob is immutable.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "storage/blob.h"

namespace grape::index::field {

class MemorySectionBlob final : public storage::Blob {
  public:
    explicit MemorySectionBlob(std::string content) : content_(std::move(content)) {
        identity_.size_bytes = content_.size();
    }
    uint64_t content_bytes() const override { return content_.size(); }
    storage::Placement placement() const override { return storage::Placement::pinned; }
    base::Result<storage::BlobView> read(uint64_t offset, uint64_t size) const override {
        if (offset > content_.size() || size > content_.size() - offset) {
            return base::Status::make_invalid("read past the end of the section");
        }
        return storage::BlobView(base::as_bytes(content_).subspan(static_cast<size_t>(offset),
                                                                  static_cast<size_t>(size)));
    }
    const uint8_t* peek(uint64_t offset, uint64_t) const override {
        return base::as_bytes(content_).data() + offset;
    }
    base::Status verify() const override { return {}; }
    size_t heap_bytes() const override { return content_.capacity(); }
    size_t mapped_bytes() const override { return 0; }
    const storage::BlobIdentity& identity() const override { return identity_; }

  private:
    const std::string content_;
    storage::BlobIdentity identity_;
};

class MemorySectionWriter final : public storage::BlobWriter {
  public:
    base::Status append(base::Bytes bytes) override {
        content_.append(base::as_text(bytes));
        written_ += bytes.size();
        return {};
    }
    base::Result<storage::BlobIdentity> finish() override { return storage::BlobIdentity{}; }
    std::shared_ptr<storage::Blob> take() {
        return std::make_shared<MemorySectionBlob>(std::move(content_));
    }

  private:
    std::string content_;
};

}  // namespace grape::index::field
