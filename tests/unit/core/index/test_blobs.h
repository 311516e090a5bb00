// TestBlobs: writes blob files in memory. Base of the classes that write the sections of an index.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string_view>
#include <utility>

#include "storage/blob.h"
#include "storage/blobs/blob_store.h"

namespace grape::index {

class TestBlobs {
  public:
    std::shared_ptr<storage::Blob> write_raw(std::string_view content) {
        auto writer = create();
        EXPECT_TRUE(writer->append(base::as_bytes(content)).ok());
        return finish(*writer);
    }

  protected:
    std::unique_ptr<storage::BlobWriter> create() {
        auto writer = blobs_->create(++last_number_, storage::BlobKind::vectors);
        EXPECT_TRUE(writer.ok());
        return std::move(writer).value();
    }
    std::shared_ptr<storage::Blob> finish(storage::BlobWriter& writer) {
        const auto identity = writer.finish();
        EXPECT_TRUE(identity.ok());
        auto blob = blobs_->open(*identity, storage::BlobKind::vectors, storage::Placement::pinned);
        EXPECT_TRUE(blob.ok());
        return std::move(blob).value();
    }
    std::unique_ptr<storage::BlobStore> blobs_ = storage::blobs::make_memory_blob_store();

  private:
    uint64_t last_number_ = 0;
};

}  // namespace grape::index
