#include "replay/protocol/tls_channel.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <array>
#include <cstdio>

namespace stopline::agent {
namespace {

unsigned serverKey(SSL* ssl, const char* /*identity*/, unsigned char* key, unsigned room) {
    const auto& secret = *static_cast<const std::string*>(SSL_get_app_data(ssl));
    if (secret.size() > room) {
        return 0;
    }
    std::copy(secret.begin(), secret.end(), key);
    return static_cast<unsigned>(secret.size());
}

unsigned clientKey(SSL* ssl, const char* /*hint*/, char* identity, unsigned identityRoom, unsigned char* key,
                   unsigned room) {
    std::snprintf(identity, identityRoom, "stopline");
    return serverKey(ssl, identity, key, room);
}

SSL_CTX* makeTlsContext() {
    SSL_CTX* context = SSL_CTX_new(TLS_method());
    // The key callbacks work with SHA-256 suites only.
    if (context == nullptr || SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) != 1 ||
        SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256") != 1) {
        SSL_CTX_free(context);
        return nullptr;
    }
    SSL_CTX_set_psk_client_callback(context, clientKey);
    SSL_CTX_set_psk_server_callback(context, serverKey);
    SSL_CTX_set_num_tickets(context, 0);
    return context;
}

} // namespace

TlsChannel::TlsChannel(Side side, std::string secret)
    : m_secret(std::move(secret)), m_ssl(nullptr, SSL_free) {
    static SSL_CTX* const context = makeTlsContext();
    m_ssl.reset(SSL_new(context));
    if (!m_ssl) {
        m_error = "OpenSSL offers no TLS 1.3";
        return;
    }
    SSL_set_app_data(m_ssl.get(), &m_secret);
    SSL_set_bio(m_ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    if (side == Side::Debugger) {
        SSL_set_accept_state(m_ssl.get());
        return;
    }
    // No certificate is trusted, so a server cannot present one in place of the key.
    SSL_set_verify(m_ssl.get(), SSL_VERIFY_PEER, nullptr);
    ERR_clear_error();
    check(SSL_connect(m_ssl.get()));
}

bool TlsChannel::established() const {
    // OpenSSL counts a handshake by pre-shared key as a reused session.
    return m_error.empty() && SSL_is_init_finished(m_ssl.get()) == 1 && SSL_session_reused(m_ssl.get()) == 1;
}

void TlsChannel::check(int result) {
    if (result <= 0 && SSL_get_error(m_ssl.get(), result) != SSL_ERROR_WANT_READ) {
        const char* reason = ERR_reason_error_string(ERR_get_error());
        m_error = std::string("TLS: ") + (reason != nullptr ? reason : "closed by the peer");
    }
}

std::string TlsChannel::decrypt(std::string_view bytes) {
    std::string text;
    if (!m_error.empty()) {
        return text;
    }
    ERR_clear_error();
    BIO_write(SSL_get_rbio(m_ssl.get()), bytes.data(), static_cast<int>(bytes.size()));
    std::array<char, SSL3_RT_MAX_PLAIN_LENGTH> record{};
    int got = 0;
    while ((got = SSL_read(m_ssl.get(), record.data(), record.size())) > 0) {
        text.append(record.data(), static_cast<std::size_t>(got));
    }
    check(got);
    return established() ? text : std::string();
}

std::string TlsChannel::encrypt(std::string_view text) {
    if (!m_ssl) {
        return {};
    }
    if (!text.empty() && established()) {
        ERR_clear_error();
        check(SSL_write(m_ssl.get(), text.data(), static_cast<int>(text.size())));
    }
    BIO* output = SSL_get_wbio(m_ssl.get());
    std::string bytes(BIO_ctrl_pending(output), '\0');
    BIO_read(output, bytes.data(), static_cast<int>(bytes.size()));
    return bytes;
}

} // namespace stopline::agent
