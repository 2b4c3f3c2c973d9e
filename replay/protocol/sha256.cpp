#include "replay/protocol/sha256.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <array>
#include <openssl/evp.h>

namespace stopline::agent {

Sha256::Sha256() : m_context(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
    const bool begun = m_context && EVP_DigestInit_ex(m_context.get(), EVP_sha256(), nullptr) == 1;
    STOPLINE_ASSERT(begun, "OpenSSL provides SHA-256");
}

void Sha256::add(std::string_view bytes) {
    EVP_DigestUpdate(m_context.get(), bytes.data(), bytes.size());
}

std::string Sha256::finish() {
    std::array<unsigned char, 32> digest{};
    EVP_DigestFinal_ex(m_context.get(), digest.data(), nullptr);
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::string text;
    for (const unsigned char byte : digest) {
        text.append({kDigits[byte / 16], kDigits[byte % 16]});
    }
    return text;
}

} // namespace stopline::agent
