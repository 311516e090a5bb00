#include "core/engine/archive/address.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "core/base/datetime.h"
#include "core/base/split.h"
#include "core/http_client/address.h"
#include "core/rest/url.h"
#include "storage/objects/folder_store.h"
#include "storage/objects/http_store.h"

namespace grape::engine::archive {

using base::Result;
using base::Status;
using storage::objects::BucketSettings;

namespace {

constexpr std::string_view kS3Scheme = "s3://", kWebMark = "archive+";

struct Unit {
    std::string_view name;
    uint64_t factor;
};
constexpr Unit kTimeUnits[] = {
    {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};
constexpr Unit kSizeUnits[] = {{"MB", 1'000'000},         {"MiB", uint64_t{1} << 20},
                               {"GB", 1'000'000'000},     {"GiB", uint64_t{1} << 30},
                               {"TB", 1'000'000'000'000}, {"TiB", uint64_t{1} << 40}};

std::optional<uint64_t> amount_of(std::string_view text, std::span<const Unit> units) {
    constexpr uint64_t kMost = uint64_t{1} << 52;
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    const auto unit =
        std::ranges::find(units, text.substr(static_cast<size_t>(end - text.data())), &Unit::name);
    if (error != std::errc() || unit == units.end() || number > kMost / unit->factor)
        return std::nullopt;
    return number * unit->factor;
}

Result<uint64_t> duration_of(std::string_view name, std::string_view text) {
    if (const auto amount = amount_of(text, kTimeUnits); amount.value_or(0) != 0) return *amount;
    return Status::make_invalid(name, ": must be a duration such as 500ms, 10s, 5m, 12h or 30d");
}

Result<uint64_t> size_of(std::string_view name, std::string_view text) {
    constexpr uint64_t kLeast = 4'000'000;
    if (const auto amount = amount_of(text, kSizeUnits); amount.value_or(0) >= kLeast)
        return *amount;
    return Status::make_invalid(name, ": must be a size such as 500MB or 20GiB, and at least 4MB");
}

// A guessed zone would restore the wrong hour.
Result<uint64_t> time_of(std::string_view text, uint64_t now_ms) {
    if (text.starts_with('-')) {
        GRAPE_ASSIGN(const uint64_t ago_ms, duration_of("at", text.substr(1)));
        return now_ms - std::min(now_ms, ago_ms);
    }
    const std::optional<int64_t> time_us = base::parse_datetime_us(text);
    if (time_us.value_or(-1) >= 0 && text.contains(':') && !base::is_time_without_zone(text))
        return static_cast<uint64_t>(*time_us) / 1000;
    return Status::make_invalid(
        "at: must be a time with its zone, such as 2027-01-31T14:30:00Z or ",
        "2027-01-31T15:30:00+01:00, or one like -10m");
}

Result<std::string> absolute_folder(const std::string& path) {
    std::string out;
    if (const int error = base::system::absolute_path(path.c_str(), out))
        return base::errno_status(error, "working directory", path);
    while (out.size() > 1 && out.ends_with('/')) out.pop_back();
    return out;
}

// These three return false for a name that they do not know.
Result<bool> set_for_bucket(const std::string& name, const std::string& value,
                            BucketSettings& out) {
    if (name == "endpoint") {
        out.endpoint = value;
    } else if (name == "region") {
        out.region = value;
    } else if (name == "addressing") {
        if (value != "path" && value != "virtual")
            return Status::make_invalid("addressing: must be path or virtual");
        out.style = value == "path" ? BucketSettings::Style::path : BucketSettings::Style::host;
    } else if (name == "checksum") {
        if (value != "crc32c" && value != "md5")
            return Status::make_invalid("checksum: must be crc32c or md5");
        if (value == "md5") out.checksum = BucketSettings::Checksum::md5;
    } else {
        return false;
    }
    return true;
}

Result<bool> set_for_writer(const std::string& name, const std::string& value, Address& out) {
    if (name == "interval") {
        GRAPE_ASSIGN(out.interval_ms, duration_of(name, value));
    } else if (name == "keep") {
        GRAPE_ASSIGN(out.keep_ms, duration_of(name, value));
    } else if (name == "disk") {
        GRAPE_ASSIGN(out.disk_bytes_max, size_of(name, value));
    } else if (name == "take_over") {
        if (value != "true") return Status::make_invalid("take_over: must be true, or left out");
        out.takes_over = true;
    } else {
        return false;
    }
    return true;
}

Result<bool> set_for_reader(const std::string& name, const std::string& value, uint64_t now_ms,
                            Address& out) {
    static constexpr Unit kPlain[] = {{"", 1}};
    if (name == "at") {
        GRAPE_ASSIGN(out.wish.wall_ms, time_of(value, now_ms));
    } else if (name == "commit") {
        out.wish.commit = amount_of(value, kPlain);
        if (!out.wish.commit) return Status::make_invalid("commit: must be a number");
    } else if (name == "partial") {
        if (value != "true") return Status::make_invalid("partial: must be true, or left out");
        out.wish.accepts_less = true;
    } else if (name == "follow") {
        GRAPE_ASSIGN(out.follow_ms, duration_of(name, value));
    } else if (name == "cache" || name == "copy") {
        GRAPE_ASSIGN((name == "cache" ? out.cache : out.copy), absolute_folder(value));
    } else if (name == "cache_size") {
        GRAPE_ASSIGN(out.cache_bytes_max, size_of(name, value));
    } else {
        return false;
    }
    return true;
}

void add_parameter(std::string& address, std::string_view parameter) {
    address += base::cat(address.contains('?') ? '&' : '?', parameter);
}

Status read_parameters(std::string_view text, Address::Use use, uint64_t now_ms,
                       BucketSettings* bucket, Address& out) {
    const bool writes = use == Address::Use::write;
    for (std::set<std::string> seen; !text.empty();) {
        const std::string_view whole = base::take_until('&', text);
        std::string_view rest = whole;
        if (rest.empty()) continue;
        const std::string name = rest::decode_percent(base::take_until('=', rest)),
                          value = rest::decode_percent(rest);
        if (!seen.insert(name).second || value.empty() || value.contains('\0'))
            return Status::make_invalid("the parameter '", name, "' must have one value");
        Result<bool> is_known =
            writes ? set_for_writer(name, value, out) : set_for_reader(name, value, now_ms, out);
        // So that one address serves both.
        if (Address unused; is_known.ok() && !*is_known && !writes)
            is_known = set_for_writer(name, value, unused);
        if (is_known.ok() && !*is_known && bucket != nullptr)
            is_known = set_for_bucket(name, value, *bucket);
        GRAPE_TRY(is_known.status());
        if (name != "take_over") add_parameter(out.lasting, whole);
        if (*is_known) continue;
        return Status::make_invalid(
            "unknown parameter '", name, "'; allowed for ",
            writes ? "writing are interval, keep, disk, take_over"
                   : "reading are at, commit, partial, follow, cache, cache_size, copy",
            bucket != nullptr ? ", endpoint, region, addressing, checksum" : "");
    }
    if (!out.wish.is_newest() && (out.follow_ms != 0 || !out.copy.empty()))
        return Status::make_invalid("at and commit exclude follow and copy");
    if (!out.copy.empty() && (!out.cache.empty() || out.cache_bytes_max != 0))
        return Status::make_invalid("a copy needs no cache");
    return {};
}

// Libraries for paths turn s3://bucket into s3:/bucket, which may follow the working directory.
bool is_damaged_url(std::string_view place) {
    const std::string path = base::cat('/', place);
    return path.contains("://") || path.ends_with(':') ||
           std::ranges::any_of(
               std::initializer_list<const char*>{"/s3:", "/S3:", "/gs:/", "/https:/"},
               [&path](const char* each) { return path.contains(each); });
}

Status open_bucket(std::string_view place, BucketSettings settings, Address& out) {
    settings.bucket = base::take_until('/', place);
    if (settings.bucket.contains('@'))
        return Status::make_invalid("credentials belong into the AWS_ variables or files");
    while (!place.empty()) {
        const std::string_view part = base::take_until('/', place);
        if (part == "." || part == "..") return Status::make_invalid("must not have . or ..");
        if (!part.empty()) settings.prefix += base::cat(part, '/');
    }
    settings.variables = storage::objects::aws_variables();
    if (settings.endpoint.empty()) {
        settings.endpoint =
            storage::objects::AwsAccount(settings.variables, {}, base::Clock::system())
                .endpoint("S3");
        if (!settings.endpoint.empty()) add_parameter(out.lasting, "endpoint=" + settings.endpoint);
    }
    const std::string url = http_client::with_scheme(settings.endpoint);
    if (url != settings.endpoint && url.starts_with("http:"))
        out.warning =
            base::cat("archive: the endpoint has no scheme, so ", url, " is used, without TLS");
    out.identity = url.substr(0, url.find_last_not_of('/') + 1);
    GRAPE_ASSIGN(out.store, storage::objects::make_bucket_store(std::move(settings)));
    return {};
}

Result<Address> read_address(std::string_view text, Address::Use use, uint64_t now_ms) {
    std::string_view place = base::take_until('?', text);
    while (place.size() > 1 && place.ends_with('/')) place.remove_suffix(1);
    const bool is_bucket = place.starts_with(kS3Scheme);
    if (place.starts_with(kWebMark) && place.contains("://")) place.remove_prefix(kWebMark.size());
    Address out;
    out.lasting = place;
    BucketSettings bucket;
    GRAPE_TRY(read_parameters(text, use, now_ms, is_bucket ? &bucket : nullptr, out));
    if (is_bucket) {
        GRAPE_TRY(open_bucket(place.substr(kS3Scheme.size()), std::move(bucket), out));
    } else if (place.starts_with("http://") || place.starts_with("https://")) {
        if (use == Address::Use::write)
            return Status::make_invalid("a web server can only be read; use s3:// or a folder");
        if (place.contains('@')) return Status::make_invalid("must not have a user");
        GRAPE_ASSIGN(out.store, storage::objects::make_web_store(std::string(place)));
    } else if (place.empty() || is_damaged_url(place)) {
        return Status::make_invalid("must be a folder, s3://BUCKET/FOLDER or archive+https://HOST");
    } else {
        GRAPE_ASSIGN(out.folder, absolute_folder(std::string(place)));
        out.store = storage::objects::make_folder_store(out.folder);
        out.lasting.replace(0, place.size(), out.folder);
    }
    out.identity += out.store->address();
    return out;
}

}  // namespace

Status lacks_archives() {
    return Status::make_unsupported(
        "archive: this library was built without the option `archives`");
}

Result<Address> Address::read(std::string_view text, Use use, uint64_t now_ms) {
    Result<Address> address = read_address(text, use, now_ms);
    return address.ok() ? address : address.status().with_context("archive");
}

void Address::take_permissions_of(const base::Path& source) {
    if (folder.empty()) return;
    const base::Path top = base::Path(folder).for_copy_of(source);
    store = storage::objects::make_folder_store(top);
    // The source may have been more open when it sent its earlier objects.
    if (!base::exists(top / storage::archive::kHeadName)) return;
    base::restrict_permissions(top / storage::archive::kDataFolder);
    base::restrict_permissions(top / storage::archive::kHeadName);
}

storage::objects::Stop within_opening(const Address& address) {
    constexpr uint64_t kWaitUs = 2'000'000;
    const base::Clock& clock = base::Clock::system();
    return [&clock, end_us = clock.monotonic_us() + kWaitUs, place = address.store->address()] {
        return clock.monotonic_us() < end_us ? Status()
                                             : Status::make_io(place, ": no answer in time");
    };
}

bool names_archive(std::string_view path) {
    if (path.starts_with(kS3Scheme) || path.starts_with("archive+http://") ||
        path.starts_with("archive+https://"))
        return true;
    std::string_view rest = path;
    const std::string place(base::take_until('?', rest));
    // Otherwise opening would create a database while the archive's disk is not mounted.
    bool has_parameter = false;
    while (!rest.empty() && !has_parameter) {
        const std::string_view each = base::take_until('&', rest);
        for (const char* const name :
             {"at=", "commit=", "partial=", "follow=", "cache=", "cache_size=", "copy="})
            has_parameter = has_parameter || each.starts_with(name);
    }
    return !place.empty() &&
           (has_parameter || base::exists(base::Path(place) / storage::archive::kHeadName)) &&
           !base::exists(base::Path(std::string(path)) / "GRAPE");
}

}  // namespace grape::engine::archive
