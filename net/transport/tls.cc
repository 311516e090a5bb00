#include "net/transport/tls.h"

#include <openssl/err.h>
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
    TlsProtocol(SSL_CTX* context, std::unique_ptr<Protocol> inner)
        : session_(SSL_new(context), SSL_free), inner_(std::move(inner)) {
        if (session_ == nullptr) throw std::bad_alloc();
        SSL_set_bio(session_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
        if (input() == nullptr || output() == nullptr) throw std::bad_alloc();
        SSL_set_accept_state(session_.get());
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
        if (!has_ended_) encrypt_output();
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

}  // namespace

Status Tls::load(const Files& files) {
    std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
    if (context == nullptr) return Status::make_nomem("TLS: not enough memory");
    SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION);
    SSL_CTX_set_mode(context.get(), SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_alpn_select_cb(context.get(), choose_protocol, nullptr);
    // Clients keep their connections open, so resumed sessions would save little.
    SSL_CTX_set_num_tickets(context.get(), 0);
    // An encrypted key is an error. By default, OpenSSL would ask for its password.
    SSL_CTX_set_default_passwd_cb(context.get(), [](char*, int, int, void*) { return -1; });
    GRAPE_TRY(use_files(context.get(), files));
    const base::MutexLock lock(mutex_);
    context_.swap(context);
    return {};
}

std::unique_ptr<Protocol> Tls::wrap(std::unique_ptr<Protocol> inner) const {
    const base::MutexLock lock(mutex_);
    return std::make_unique<TlsProtocol>(context_.get(), std::move(inner));
}

}  // namespace grape::net::transport
