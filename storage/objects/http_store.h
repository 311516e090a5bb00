// Objects in a bucket of S3, or on a static web server, which can only be read. Thread-safe.
#pragma once

#include <memory>
#include <string>

#include "storage/objects/aws.h"
#include "storage/objects/object_store.h"

namespace grape::storage::objects {

struct BucketSettings {
    enum class Style : uint8_t { automatic, path, host };
    // With `md5`, the signature also covers the body, as older stores demand.
    enum class Checksum : uint8_t { crc32c, md5 };

    std::string bucket;
    std::string prefix = {};  // of all names; empty, or ends with a slash
    // If these are empty, the variables and the profile decide.
    std::string endpoint = {}, region = {};
    Credentials credentials = {};
    Style style = Style::automatic;
    Checksum checksum = Checksum::crc32c;
    Variables variables = {};
};

// The size of all parts of an upload but the last. Some stores demand equal ones.
size_t part_bytes_for(uint64_t object_bytes);

// Neither opens a connection.
base::Result<std::shared_ptr<ObjectStore>> make_bucket_store(BucketSettings settings);
base::Result<std::shared_ptr<ObjectStore>> make_web_store(const std::string& url);

}  // namespace grape::storage::objects
