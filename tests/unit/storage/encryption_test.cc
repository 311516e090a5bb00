// Tests encrypted blobs and vector logs. tests/attack/encryption.py tests whole databases.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "storage/blobs/blob_disk.h"
#include "storage/blobs/blob_store.h"
#include "storage/vlog/log_format.h"
#include "tests/support/temporary_directory.h"

namespace grape::storage {
namespace {

class Encryption : public ::testing::Test {
  protected:
    void SetUp() override {
        std::ofstream(directory_.path() + "/key") << std::string(64, 'a');
        keys_ = crypto::Keyring::create(directory_.path(), "file:" + directory_.path() + "/key")
                    .value();
        ASSERT_TRUE(keys_->add({1, 2}).ok());
        blobs_ = blobs::make_disk_blob_store(directory_.path(), 5, keys_);
    }
    BlobIdentity write_blob(base::Bytes content) {
        const auto writer = blobs_->create(7, BlobKind::vectors, 2).value();
        EXPECT_TRUE(writer->append(content).ok());
        return writer->finish().value();
    }
    bool maps_a_file() const {
        std::stringstream maps;
        maps << std::ifstream("/proc/self/maps").rdbuf();
        return maps.str().find(directory_.path()) != std::string::npos;
    }

    test::TemporaryDirectory directory_;
    std::shared_ptr<crypto::Keyring> keys_;
    std::unique_ptr<BlobStore> blobs_;
};

TEST_F(Encryption, a_blob_with_several_table_pages_is_read_with_each_placement) {
    std::vector<uint8_t> content(200 * blobs::kBlobPageBytes + 5);
    for (size_t i = 0; i < content.size(); ++i) content[i] = static_cast<uint8_t>(i % 251);
    const BlobIdentity identity = write_blob(content);
    EXPECT_EQ(blobs::BlobLayout::of_file(identity.size_bytes).page_count, 201u);
    for (const Placement placement : {Placement::cached, Placement::pinned, Placement::cold}) {
        const auto blob = blobs_->open(identity, BlobKind::vectors, placement).value();
        EXPECT_EQ(base::as_text(blob->read(0, content.size())->bytes()), base::as_text(content));
    }
    ASSERT_TRUE(keys_->forget(2).ok());
    EXPECT_EQ(blobs_->open(identity, BlobKind::vectors, Placement::cold).status().code(),
              base::Code::corrupt);
}

TEST_F(Encryption, a_page_of_a_blob_is_valid_only_in_its_place) {
    const crypto::Key key = keys_->file_key(1, 7).value();
    blobs::BlobPage encrypted = {};
    const crypto::Seal seal = blobs::encrypt_content_page(key, 0, encrypted).value();
    const uint64_t checksums[2] = {};
    const crypto::Seal seals[] = {seal, seal};
    const blobs::BlobPage table = blobs::encode_table_page({}, checksums, seals);
    const auto decrypts = [&](const crypto::Key& with, uint64_t page) {
        blobs::BlobPage copy = encrypted;
        return blobs::decrypt_content_page(with, page, copy, table).ok();
    };
    EXPECT_TRUE(decrypts(key, 0));
    EXPECT_FALSE(decrypts(key, 1));
    EXPECT_FALSE(decrypts(keys_->file_key(1, 8).value(), 0));
    EXPECT_FALSE(decrypts(keys_->file_key(2, 7).value(), 0));
}

TEST_F(Encryption, a_frame_of_the_vector_log_cannot_be_forged) {
    const uint32_t rows[] = {3};
    const LogFrame frame{9, 1, 0, 0, 4, rows, {}, {base::as_bytes("abcd")}};
    const auto check = [&](const crypto::Keyring* written_with, size_t changed) {
        vlog::LogTail tail = vlog::LogTail::of_new_file({5, 7, written_with});
        const auto encoded = vlog::encode_frames(tail, {&frame, 1}).value();
        std::vector<uint8_t> bytes;
        for (const base::Bytes piece : encoded[0].pieces) {
            bytes.insert(bytes.end(), piece.begin(), piece.end());
        }
        bytes[changed] ^= 1;  // the checksum of the header is not checked here
        return vlog::check_frame({5, 7, keys_.get()}, encoded[0].header, bytes).ok();
    };
    constexpr size_t kUnused = 150, kCommit = 40;
    EXPECT_TRUE(check(keys_.get(), kUnused));
    EXPECT_FALSE(check(keys_.get(), kCommit));
    EXPECT_FALSE(check(nullptr, kUnused));
}

// Graphs are built in such memory, and contain approximations of the vectors.
TEST_F(Encryption, scratch_memory_has_no_file) {
    const auto secret = blobs_->scratch(1 << 20).value();
    EXPECT_FALSE(maps_a_file());
    const auto plain = blobs::make_disk_blob_store(directory_.path(), 5)->scratch(1 << 20).value();
    EXPECT_TRUE(maps_a_file());
}

}  // namespace
}  // namespace grape::storage
