#include "storage/crypto/pkcs11.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/system/process.h"
#include "storage/crypto/master_key.h"

namespace grape::storage::crypto {
namespace {

using base::Result;
using base::Status;

// The parts of PKCS#11 2.40 that are needed here. The standard calls all its integers CK_ULONG.
using Ulong = unsigned long;
constexpr Ulong kAlreadyLoggedIn = 0x100, kAlreadyInitialised = 0x191, kWrongPin = 0xa0;
constexpr Ulong kSystemLocking = 2, kSerialSession = 4, kUser = 1;
constexpr Ulong kClassAttribute = 0, kLabelAttribute = 3, kIdAttribute = 0x102, kSecretKeyClass = 4,
                kAesCbc = 0x1082;
// The texts at the beginning of CK_TOKEN_INFO, which are padded with spaces.
constexpr std::pair<std::string_view, size_t> kTokenTexts[] = {
    {"token", 32}, {"manufacturer", 32}, {"model", 16}, {"serial", 16}};

struct Typed {  // CK_ATTRIBUTE or CK_MECHANISM
    Ulong type;
    const void* value;
    Ulong size;
};
struct InitialiseArguments {
    void* mutex_functions[4] = {};
    Ulong flags = kSystemLocking;
    void* reserved = nullptr;
};
struct FunctionList {
    uint8_t version[2];
    void (*functions[68])();
};
struct TokenFunction {
    const char* name;
    size_t position;  // in the FunctionList
};
constexpr TokenFunction kInitialise{"C_Initialize", 0}, kFinalise{"C_Finalize", 1},
    kListSlots{"C_GetSlotList", 4}, kDescribeToken{"C_GetTokenInfo", 6},
    kOpenSession{"C_OpenSession", 12}, kCloseSession{"C_CloseSession", 13}, kLogIn{"C_Login", 18},
    kBeginSearch{"C_FindObjectsInit", 26}, kSearch{"C_FindObjects", 27},
    kEndSearch{"C_FindObjectsFinal", 28}, kBeginEncryption{"C_EncryptInit", 29},
    kEncrypt{"C_Encrypt", 30};

// One thread must not finalise a module that another one uses.
base::Mutex token_mutex;

Result<std::string> decode_percent(std::string_view text) {
    std::string out;
    for (size_t i = 0; i < text.size(); ++i) {
        auto byte = static_cast<uint8_t>(text[i]);
        if (byte == '%') {
            const char* const digits = text.data() + i + 1;
            if (i + 2 >= text.size() ||
                std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2)
                return Status::make_invalid("key: % must be followed by two hexadecimal digits");
            i += 2;
        }
        out += static_cast<char>(byte);
    }
    return out;
}

using Attributes = std::map<std::string_view, std::string>;

Result<Attributes> parse_uri(std::string_view uri) {
    constexpr std::string_view kKnown[] = {"token",     "manufacturer", "model", "serial",
                                           "object",    "id",           "type",  "module-path",
                                           "pin-value", "pin-source"};
    Attributes attributes;
    while (!uri.empty()) {
        const std::string_view part = uri.substr(0, uri.find_first_of(";?&"));
        uri.remove_prefix(std::min(uri.size(), part.size() + 1));
        const std::string_view name = part.substr(0, part.find('='));
        if (name == part || std::ranges::count(kKnown, name) == 0) {
            return Status::make_invalid(
                "key: the attributes of pkcs11 are token, manufacturer, model, serial, object, id, "
                "type, module-path, pin-value and pin-source");
        }
        GRAPE_ASSIGN(attributes[name], decode_percent(part.substr(name.size() + 1)));
    }
    const auto lacks = [&attributes](std::string_view name) { return attributes[name].empty(); };
    if (lacks("token") && lacks("serial"))
        return Status::make_invalid("key: pkcs11 needs token or serial");
    if (lacks("object") && lacks("id"))
        return Status::make_invalid("key: pkcs11 needs object or id");
    if (lacks("module-path")) return Status::make_invalid("key: pkcs11 needs module-path");
    if (!lacks("type") && attributes["type"] != "secret-key")
        return Status::make_invalid("key: the type of pkcs11 must be secret-key");
    return attributes;
}

Result<std::string> pin_of(Attributes& attributes) {
    std::string_view source = attributes["pin-source"];
    if (source.empty()) return attributes["pin-value"];
    if (source.starts_with("file:")) source.remove_prefix(5);
    GRAPE_ASSIGN(std::string pin, read_secret(std::string(source)));
    pin.resize(pin.find_last_not_of("\r\n") + 1);
    return pin;
}

// A session with a token. If the application has initialised the module, it stays initialised. The
// module is never unloaded, because many modules do not survive that.
class Token {
  public:
    Token() = default;
    Token(const Token&) = delete;
    Token& operator=(const Token&) = delete;
    ~Token() {
        if (session_ != 0) call(kCloseSession, session_);
        if (has_initialised_) call(kFinalise, kNull);
    }

    Status load(const std::string& module_path) {
#ifdef _WIN32
        // Its structs have another layout there.
        return Status::make_unsupported("key: PKCS#11 is not supported on Windows");
#endif
        void* const library = base::system::load_library(module_path.c_str());
        void* const entry = library == nullptr
                                ? nullptr
                                : base::system::find_function(library, "C_GetFunctionList");
        if (entry == nullptr || reinterpret_cast<Ulong (*)(FunctionList**)>(entry)(&list_) != 0) {
            return Status::make_key("key: cannot load the PKCS#11 module ", module_path);
        }
        InitialiseArguments arguments;
        const Ulong result = call(kInitialise, &arguments);
        has_initialised_ = result == 0;
        return result == kAlreadyInitialised ? Status() : status_of(kInitialise, result);
    }

    Status log_in(Attributes& attributes, const std::string& pin) {
        const std::string& label = attributes[attributes["token"].empty() ? "serial" : "token"];
        GRAPE_ASSIGN(const Ulong slot, find_slot(attributes, label));
        GRAPE_TRY(run(kOpenSession, slot, kSerialSession, kNull, kNull, &session_));
        if (pin.empty()) return {};
        const Ulong result =
            call(kLogIn, session_, kUser, pin.data(), static_cast<Ulong>(pin.size()));
        if (result == kWrongPin) return Status::make_key("key: wrong PIN for token '", label, "'");
        return result == kAlreadyLoggedIn ? Status() : status_of(kLogIn, result);
    }

    Result<Key> encrypt(Attributes& attributes, std::span<const uint8_t, kKeyBytes> salt) const {
        GRAPE_ASSIGN(const Ulong object, find_object(attributes["object"], attributes["id"]));
        const uint8_t initial_vector[16] = {};
        const Typed mechanism{kAesCbc, initial_vector, sizeof(initial_vector)};
        GRAPE_TRY(run(kBeginEncryption, session_, &mechanism, object));
        std::array<uint8_t, kKeyBytes> out = {};
        Ulong size = kKeyBytes;
        GRAPE_TRY(run(kEncrypt, session_, salt.data(), Ulong{kKeyBytes}, out.data(), &size));
        const Key key(out);
        wipe(out);
        if (size == kKeyBytes) return key;
        return Status::make_key("key: the token returned ", size, " bytes instead of 32");
    }

  private:
    static constexpr void* kNull = nullptr;

    template <typename... Arguments>
    Ulong call(TokenFunction function, Arguments... arguments) const {
        return reinterpret_cast<Ulong (*)(Arguments...)>(list_->functions[function.position])(
            arguments...);
    }
    template <typename... Arguments>
    Status run(TokenFunction function, Arguments... arguments) const {
        return status_of(function, call(function, arguments...));
    }
    static Status status_of(TokenFunction function, Ulong result) {
        if (result == 0) return {};
        return Status::make_key("key: ", function.name, " of the PKCS#11 module failed with error ",
                                result);
    }

    Result<Ulong> find_slot(Attributes& attributes, const std::string& label) const {
        constexpr uint8_t kWithToken = 1;
        Ulong count = 0;
        GRAPE_TRY(run(kListSlots, kWithToken, kNull, &count));
        std::vector<Ulong> slots(count + 1);
        GRAPE_TRY(run(kListSlots, kWithToken, slots.data(), &count));
        slots.resize(count);
        for (const Ulong slot : slots) {
            alignas(Ulong) char description[256] = {};  // CK_TOKEN_INFO
            bool fits = call(kDescribeToken, slot, &description[0]) == 0;
            const char* text = description;
            for (const auto& [name, size] : kTokenTexts) {
                std::string padded = attributes[name];
                padded.resize(std::max(padded.size(), size), ' ');
                fits = fits && (attributes[name].empty() || std::string_view(text, size) == padded);
                text += size;
            }
            if (fits) return slot;
        }
        return Status::make_key("key: token '", label, "' not found");
    }

    // One of `label` and `id` may be empty.
    Result<Ulong> find_object(const std::string& label, const std::string& id) const {
        std::vector<Typed> wanted = {{kClassAttribute, &kSecretKeyClass, sizeof(Ulong)}};
        if (!label.empty())
            wanted.push_back({kLabelAttribute, label.data(), static_cast<Ulong>(label.size())});
        if (!id.empty()) wanted.push_back({kIdAttribute, id.data(), static_cast<Ulong>(id.size())});
        Ulong objects[2] = {}, count = 0;
        GRAPE_TRY(run(kBeginSearch, session_, wanted.data(), static_cast<Ulong>(wanted.size())));
        GRAPE_TRY(run(kSearch, session_, &objects[0], Ulong{2}, &count));
        GRAPE_TRY(run(kEndSearch, session_));
        if (count == 1) return objects[0];
        return Status::make_key("key: the token has ", count == 0 ? "no" : "more than one",
                                " secret key '", label, id.empty() ? "'" : "' with this id");
    }

    FunctionList* list_ = nullptr;
    bool has_initialised_ = false;
    Ulong session_ = 0;
};

}  // namespace

Result<Key> key_of_token(std::string_view uri, std::span<const uint8_t, kKeyBytes> salt) {
    GRAPE_ASSIGN(Attributes attributes, parse_uri(uri));
    GRAPE_ASSIGN(const std::string pin, pin_of(attributes));
    const base::MutexLock lock(token_mutex);
    Token token;
    GRAPE_TRY(token.load(attributes["module-path"]));
    GRAPE_TRY(token.log_in(attributes, pin));
    return token.encrypt(attributes, salt);
}

}  // namespace grape::storage::crypto
