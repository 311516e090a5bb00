#include "storage/objects/http_store.h"

#include <algorithm>
#include <charconv>

#include "core/base/datetime.h"
#include "core/base/nomem.h"
#include "storage/objects/digests.h"
#include "storage/objects/exchange.h"
#include "storage/objects/xml.h"

namespace grape::storage::objects {

using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr const char* kCrcHeader = "x-amz-checksum-crc32c";

Status check_is_bucket(const Exchanger& exchanger) {
    if (exchanger.bucket() != nullptr) return {};
    return Status::make_unsupported(exchanger.address(),
                                    ": a web server can neither list nor change objects");
}

// Buckets with Object Lock refuse data without a checksum.
Result<Exchange> put_of(const Exchanger& exchanger, const std::string& name,
                        std::string_view bytes) {
    GRAPE_TRY(check_is_bucket(exchanger));
    Exchange out{"PUT", name, "", {{"content-type", "application/octet-stream"}}, bytes};
    std::string digest;
    if (exchanger.bucket()->checksum == BucketSettings::Checksum::md5) {
        GRAPE_ASSIGN(digest, md5(bytes));
        out.headers["content-md5"] = to_base64(digest);
    } else {
        base::append_be(digest, crc32c(bytes));
        out.headers[kCrcHeader] = to_base64(digest);
    }
    return out;
}

// A small object is sent in one request, and a large one in parts.
class BucketUpload final : public Upload {
  public:
    BucketUpload(Exchanger& exchanger, std::string name, const Stop& stop)
        : exchanger_(exchanger), name_(std::move(name)), stop_(stop) {}
    // The parts of an unfinished upload cost money.
    ~BucketUpload() override {
        if (query_.empty()) return;
        static_cast<void>(base::catch_nomem([this] {
            Exchange abort{"DELETE", name_, query_};
            return exchanger_.run({&abort, 1}, stop_);
        }));
    }
    BucketUpload(const BucketUpload&) = delete;
    BucketUpload& operator=(const BucketUpload&) = delete;

    void expect(uint64_t size_bytes) override { part_bytes_ = part_bytes_for(size_bytes); }
    Status append(std::string_view bytes) override {
        while (!bytes.empty()) {
            if (part_.size() == part_bytes_) GRAPE_TRY(send_part());
            const size_t size = std::min(bytes.size(), part_bytes_ - part_.size());
            part_.append(bytes.substr(0, size));
            bytes.remove_prefix(size);
        }
        return {};
    }
    Status finish() override {
        if (query_.empty()) {
            GRAPE_ASSIGN(Exchange put, put_of(exchanger_, name_, part_));
            return exchanger_.run({&put, 1}, stop_);
        }
        GRAPE_TRY(send_part());
        const std::string body =
            cat("<CompleteMultipartUpload>", list_, "</CompleteMultipartUpload>");
        Exchange complete{"POST", name_, query_, {{"content-type", "application/xml"}}, body};
        Status completed = exchanger_.run({&complete, 1}, stop_);
        // If an earlier attempt has succeeded, the store no longer knows the upload.
        if (!completed.ok() && (complete.response.status != 404 || !is_stored())) return completed;
        query_.clear();
        return {};
    }

  private:
    bool is_stored() {
        uint8_t last = 0;
        Exchange probe{.name = name_, .offset = sent_bytes_ - 1, .out = {&last, 1}};
        return exchanger_.run({&probe, 1}, stop_).ok();
    }
    Status begin(bool has_crc) {
        Exchange create{"POST", name_, "uploads=", {{"content-type", "application/octet-stream"}}};
        if (has_crc) create.headers["x-amz-checksum-algorithm"] = "CRC32C";
        GRAPE_TRY(exchanger_.run({&create, 1}, stop_));
        const std::string id = element_text(create.response.body, "UploadId");
        if (id.empty()) return Status::make_io(exchanger_.address(), ": an upload got no id");
        query_ = "uploadId=" + escape_for_url(id);
        return {};
    }
    Status send_part() {
        GRAPE_ASSIGN(Exchange put, put_of(exchanger_, name_, part_));
        const bool has_crc = put.headers.contains(kCrcHeader);
        if (query_.empty()) GRAPE_TRY(begin(has_crc));
        put.query = cat("partNumber=", ++parts_, '&', query_);
        GRAPE_TRY(exchanger_.run({&put, 1}, stop_));
        list_ +=
            cat("<Part><PartNumber>", parts_, "</PartNumber><ETag>", put.response.etag, "</ETag>");
        if (has_crc) list_ += cat("<ChecksumCRC32C>", put.headers[kCrcHeader], "</ChecksumCRC32C>");
        list_ += "</Part>";
        sent_bytes_ += part_.size();
        part_.clear();
        return {};
    }

    Exchanger& exchanger_;
    const std::string name_;
    const Stop& stop_;
    std::string part_, list_;
    std::string query_;  // names the upload while it is open
    size_t part_bytes_ = part_bytes_for(0);
    uint32_t parts_ = 0;
    uint64_t sent_bytes_ = 0;
};

class HttpStore final : public ObjectStore {
  public:
    explicit HttpStore(std::string url) : exchanger_(std::move(url)) {}
    explicit HttpStore(BucketSettings settings) : exchanger_(std::move(settings)) {}
    Status check() const { return exchanger_.check(); }

    const std::string& address() const override { return exchanger_.address(); }
    bool is_remote() const override { return true; }

    Result<Versioned> get(const std::string& name, const Stop& stop) override {
        Exchange exchange{"GET", name, "", {{"cache-control", "no-cache"}}};
        GRAPE_TRY(exchanger_.run({&exchange, 1}, stop));
        return Versioned{std::move(exchange.response.body), std::move(exchange.response.etag)};
    }
    Status read(std::span<const Range> ranges, const Stop& stop) override {
        std::vector<Exchange> all;
        for (const Range& each : ranges) {
            GRAPE_DCHECK(!each.out.empty());
            all.push_back({.name = each.name, .offset = each.offset, .out = each.out});
        }
        return exchanger_.run(all, stop);
    }
    // Saves the copy that an upload makes.
    Status put(const std::string& name, std::string_view bytes, const Stop& stop) override {
        if (bytes.size() > kSmallBytesMax) return ObjectStore::put(name, bytes, stop);
        GRAPE_ASSIGN(Exchange exchange, put_of(exchanger_, name, bytes));
        return exchanger_.run({&exchange, 1}, stop);
    }
    Status list(const std::string& prefix, const std::string& after,
                const std::function<bool(const Listed&)>& visit, const Stop& stop) override;

    std::unique_ptr<Upload> upload(const std::string& name, const Stop& stop) override {
        return std::make_unique<BucketUpload>(exchanger_, name, stop);
    }
    Result<std::string> replace(const std::string& name, std::string_view bytes,
                                const std::string& version, const Stop& stop) override;
    Status remove(std::span<const std::string> names, const Stop& stop) override {
        GRAPE_TRY(check_is_bucket(exchanger_));
        std::vector<Exchange> all;
        for (const std::string& name : names) all.push_back({"DELETE", name});
        return exchanger_.run(all, stop);
    }

  private:
    Result<std::string> put_if(const std::string& name, std::string_view bytes,
                               std::string_view version, const Stop& stop);

    Exchanger exchanger_;
    std::atomic<bool> takes_quotes_ = false, refuses_quotes_ = false;  // around an ETag
};

Result<std::string> HttpStore::put_if(const std::string& name, std::string_view bytes,
                                      std::string_view version, const Stop& stop) {
    GRAPE_ASSIGN(Exchange put, put_of(exchanger_, name, bytes));
    put.headers[version.empty() ? "if-none-match" : "if-match"] = version.empty() ? "*" : version;
    const Status written = exchanger_.run({&put, 1}, stop);
    if (written.code() == base::Code::not_found)
        return Status::make_conflict(address(), '/', name, ": was deleted meanwhile");
    if (put.response.status == 501) {
        return Status::make_unsupported(written.message(),
                                        "; the store lacks conditional writes, or checksums");
    }
    GRAPE_TRY(written);
    if (!put.response.etag.empty()) return put.response.etag;
    return Status::make_io(address(), ": the store sends no ETag");
}

// Some gateways of Ceph refuse an ETag in the quotes in which they have sent it.
Result<std::string> HttpStore::replace(const std::string& name, std::string_view bytes,
                                       const std::string& version, const Stop& stop) {
    if (version.size() <= 2 || !version.starts_with('"')) return put_if(name, bytes, version, stop);
    const std::string_view bare = std::string_view(version).substr(1, version.size() - 2);
    if (refuses_quotes_) return put_if(name, bytes, bare, stop);
    Result<std::string> written = put_if(name, bytes, version, stop);
    if (written.ok()) takes_quotes_ = true;
    if (takes_quotes_ || written.status().code() != base::Code::conflict) return written;
    if (const Result<Versioned> now = get(name, stop); !now.ok() || now->version != version)
        return written;
    written = put_if(name, bytes, bare, stop);
    if (written.ok()) refuses_quotes_ = true;
    return written;
}

Status HttpStore::list(const std::string& prefix, const std::string& after,
                       const std::function<bool(const Listed&)>& visit, const Stop& stop) {
    GRAPE_TRY(check_is_bucket(exchanger_));
    const std::string& top = exchanger_.bucket()->prefix;
    const auto name_of = [&top](const std::string& key) {
        return key.substr(std::min(top.size(), key.size()));
    };
    std::string token;
    do {
        Exchange page;
        page.query =
            cat(token.empty() ? "" : cat("continuation-token=", escape_for_url(token), '&'),
                "delimiter=%2F&list-type=2&prefix=", escape_for_url(top + prefix),
                after.empty() ? "" : cat("&start-after=", escape_for_url(top + after)));
        GRAPE_TRY(exchanger_.run({&page, 1}, stop));
        const std::string_view xml = page.response.body;
        if (!xml.contains("<ListBucketResult"))
            return Status::make_io(address(), ": the server's reply is not a list of objects");
        for (std::string_view rest = xml, each; !(each = take_element(rest, "Contents")).empty();) {
            Listed listed{name_of(element_text(each, "Key"))};
            const std::string size = element_text(each, "Size");
            std::from_chars(size.data(), size.data() + size.size(), listed.size_bytes);
            const auto time_us = base::parse_datetime_us(element_text(each, "LastModified"));
            listed.changed_wall_ms = static_cast<uint64_t>(time_us.value_or(0) / 1000);
            if (!visit(listed)) return {};
        }
        for (std::string_view rest = xml, each;
             !(each = take_element(rest, "CommonPrefixes")).empty();) {
            if (!visit({name_of(element_text(each, "Prefix"))})) return {};
        }
        token = element_text(xml, "NextContinuationToken");
    } while (!token.empty());
    return {};
}

Result<std::shared_ptr<ObjectStore>> checked(const std::shared_ptr<HttpStore>& store) {
    GRAPE_TRY(store->check());
    return std::shared_ptr<ObjectStore>(store);
}

}  // namespace

size_t part_bytes_for(uint64_t object_bytes) {
    constexpr uint64_t kPartsMax = 10'000, kStepBytes = 8U << 20;
    return static_cast<size_t>((object_bytes / (kPartsMax * kStepBytes) + 1) * kStepBytes);
}

Result<std::shared_ptr<ObjectStore>> make_bucket_store(BucketSettings settings) {
    return checked(std::make_shared<HttpStore>(std::move(settings)));
}

Result<std::shared_ptr<ObjectStore>> make_web_store(const std::string& url) {
    return checked(std::make_shared<HttpStore>(url));
}

}  // namespace grape::storage::objects
