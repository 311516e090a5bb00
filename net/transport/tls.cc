#include "net/transport/tls.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>

#include <cstring>
#include <new>
#include <utility>

#include "core/base/result.h"

namespace grape::net::transport {

using base::Status;

namespace {

class TlsProtocol final : public Protocol {
  public:
    TlsProtocol(SSL_CTX* context, std::unique_ptr<Protocol> inner, Tls::End end)
        : session_(SSL_new(context), SSL_free), inner_(std::move(inner)) {
        if (session_ == nullptr) throw std::bad_alloc();
        SSL_set_bio(session_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
        if (input() == nullptr || output() == nullptr) throw std::bad_alloc();
        if (end == Tls::End::server) {
            SSL_set_accept_state(session_.get());
        } else {
            SSL_set_connect_state(session_.get());
            SSL_do_handshake(session_.get());  // writes the first message; receive() continues
        }
    }

    void receive(std::string_view bytes) override {
        if (has_ended_) return;
        size_t size = 0;
        if (BIO_write_ex(input(), bytes.data(), bytes.size(), &size) != 1) throw std::bad_alloc();
        char plain[16384];
        for (ERR_clear_error(); SSL_read_ex(session_.get(), plain, sizeof(plain), &size) == 1;
             ERR_clear_error()) {
            inner_->receive({plain, size});
        }
        has_ended_ = SSL_get_error(session_.get(), 0) != SSL_ERROR_WANT_READ;
    }

    void produce(std::string& out) override {
        const bool is_connecting =
            SSL_is_server(session_.get()) == 0 && SSL_is_init_finished(session_.get()) == 0;
        if (!has_ended_ && !is_connecting) encrypt_output();
        const size_t before = out.size();
        size_t size = BIO_ctrl_pending(output());
        if (size == 0) return;
        out.resize(before + size);
        BIO_read_ex(output(), out.data() + before, size, &size);
    }

    void shut_down() override { inner_->shut_down(); }

    State state() const override {
        State state = inner_->state();
        // Some messages of a client make OpenSSL answer by itself.
        state.wants_input &= BIO_ctrl_pending(output()) < kOutputBytes;
        state.is_finished = has_ended_;
        if (SSL_is_server(session_.get()) == 0 && SSL_is_init_finished(session_.get()) == 0)
            state.wait = Wait::client;
        return state;
    }

  private:
    BIO* input() const { return SSL_get_rbio(session_.get()); }
    BIO* output() const { return SSL_get_wbio(session_.get()); }

    void encrypt_output() {
        std::string plain;
        inner_->produce(plain);
        size_t size = 0;
        if (!plain.empty()) {
            has_ended_ = SSL_write_ex(session_.get(), plain.data(), plain.size(), &size) != 1;
        } else if (inner_->state().is_finished) {
            SSL_shutdown(session_.get());
            has_ended_ = true;
        }
    }

    const std::unique_ptr<SSL, void (*)(SSL*)> session_;
    const std::unique_ptr<Protocol> inner_;
    bool has_ended_ = false;
};

// Tells a client that it may use HTTP/2, which gRPC requires.
int choose_protocol(SSL*, const unsigned char** chosen, unsigned char* size,
                    const unsigned char* offered, unsigned offered_size, void*) {
    static constexpr unsigned char kKnown[] = "\x02h2\x08http/1.1";
    const int result = SSL_select_next_proto(const_cast<unsigned char**>(chosen), size, kKnown,
                                             sizeof(kKnown) - 1, offered, offered_size);
    return result == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

// Describes the first error of OpenSSL on this thread.
Status file_error(std::string_view what, const std::string& path) {
    const unsigned long error = ERR_peek_error();
    const char* reason = ERR_SYSTEM_ERROR(error) ? std::strerror(ERR_GET_REASON(error))
                                                 : ERR_reason_error_string(error);
    return Status::make_invalid(what, " ", path, ": ", reason == nullptr ? "invalid" : reason);
}

Status use_files(SSL_CTX* context, const Tls::Files& files) {
    ERR_clear_error();
    if (SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()) != 1) {
        return file_error("certificate", files.certificate);
    }
    if (SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) != 1 ||
        SSL_CTX_check_private_key(context) != 1) {
        return file_error("private key", files.key);
    }
    if (files.client_authorities.empty()) return {};
    if (SSL_CTX_load_verify_file(context, files.client_authorities.c_str()) != 1) {
        return file_error("certificate", files.client_authorities);
    }
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    return {};
}

using Context = std::shared_ptr<SSL_CTX>;

base::Result<Context> make_context(const SSL_METHOD* method) {
    Context context(SSL_CTX_new(method), SSL_CTX_free);
    if (context == nullptr) return Status::make_nomem("TLS: not enough memory");
    SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION);
    SSL_CTX_set_mode(context.get(), SSL_MODE_RELEASE_BUFFERS);
    // Clients keep their connections open, so resumed sessions would save little.
    SSL_CTX_set_num_tickets(context.get(), 0);
    return context;
}

// Every client sees the public key, and can test guesses with it. scrypt makes that slow.
EVP_PKEY* derive_key(std::string_view secret) {
    static constexpr unsigned char kSalt[] = "grape cluster";
    unsigned char seed[32];
    if (EVP_PBE_scrypt(secret.data(), secret.size(), kSalt, sizeof(kSalt) - 1, 1 << 13, 8, 1, 0,
                       seed, sizeof(seed)) != 1) {
        return nullptr;
    }
    EVP_PKEY* key = EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, seed, sizeof(seed));
    OPENSSL_cleanse(seed, sizeof(seed));
    return key;
}

// Only the key matters. The handshake itself proves that the other end has the private key.
int has_known_key(X509_STORE_CTX* chain, void* other) {
    const EVP_PKEY* theirs = X509_get0_pubkey(X509_STORE_CTX_get0_cert(chain));
    const EVP_PKEY* own = SSL_get_privatekey(
        static_cast<SSL*>(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx())));
    for (const EVP_PKEY* known : {own, static_cast<const EVP_PKEY*>(other)}) {
        if (theirs != nullptr && known != nullptr && EVP_PKEY_eq(theirs, known) == 1) return 1;
    }
    X509_STORE_CTX_set_error(chain, X509_V_ERR_CERT_UNTRUSTED);
    return 0;
}

}  // namespace

Status Tls::share_secret(std::string_view secret, std::string_view other_secret) {
    if (!other_secret.empty()) other_key_.reset(derive_key(other_secret), EVP_PKEY_free);
    GRAPE_ASSIGN(Context context, make_context(TLS_method()));
    const std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> key(derive_key(secret), EVP_PKEY_free);
    const std::unique_ptr<X509, void (*)(X509*)> certificate(X509_new(), X509_free);
    X509* const own = certificate.get();
    if (key == nullptr || own == nullptr || (!other_secret.empty() && other_key_ == nullptr) ||
        X509_set_pubkey(own, key.get()) != 1 ||
        X509_gmtime_adj(X509_getm_notBefore(own), 0) == nullptr ||
        X509_gmtime_adj(X509_getm_notAfter(own), 0) == nullptr ||
        X509_sign(own, key.get(), nullptr) == 0 ||
        SSL_CTX_use_certificate(context.get(), own) != 1 ||
        SSL_CTX_use_PrivateKey(context.get(), key.get()) != 1) {
        return Status::make_internal("TLS: cannot make a certificate");
    }
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_CTX_set_cert_verify_callback(context.get(), has_known_key, other_key_.get());
    const base::MutexLock lock(mutex_);
    context_.swap(context);
    return {};
}

Status Tls::load(const Files& files) {
    GRAPE_ASSIGN(Context context, make_context(TLS_server_method()));
    SSL_CTX_set_alpn_select_cb(context.get(), choose_protocol, nullptr);
    // An encrypted key is an error. By default, OpenSSL would ask for its password.
    SSL_CTX_set_default_passwd_cb(context.get(), [](char*, int, int, void*) { return -1; });
    GRAPE_TRY(use_files(context.get(), files));
    const base::MutexLock lock(mutex_);
    context_.swap(context);
    return {};
}

std::unique_ptr<Protocol> Tls::wrap(std::unique_ptr<Protocol> inner, End end) const {
    const base::MutexLock lock(mutex_);
    return std::make_unique<TlsProtocol>(context_.get(), std::move(inner), end);
}

}  // namespace grape::net::transport
