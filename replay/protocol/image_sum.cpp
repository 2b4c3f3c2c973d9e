#include "replay/protocol/image_sum.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <array>
#include <climits>
#include <openssl/evp.h>

namespace stopline::agent {

ImageSum::ImageSum(std::string key) : m_context(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free) {
    STOPLINE_ASSERT(key.empty() || key.size() == kKeyBytes, "an image's key has 256 bits");
    key.resize(kKeyBytes);
    constexpr std::array<unsigned char, 12> kNonce{};
    const bool begun = m_context && EVP_EncryptInit_ex(m_context.get(), EVP_aes_256_gcm(), nullptr,
                                                       reinterpret_cast<const unsigned char*>(key.data()),
                                                       kNonce.data()) == 1;
    STOPLINE_ASSERT(begun, "OpenSSL provides AES-GCM");
}

void ImageSum::add(std::string_view bytes) {
    while (!bytes.empty()) {
        const std::string_view part = bytes.substr(0, INT_MAX);
        int ignored = 0;
        const int added = EVP_EncryptUpdate(m_context.get(), nullptr, &ignored,
                                            reinterpret_cast<const unsigned char*>(part.data()),
                                            static_cast<int>(part.size()));
        STOPLINE_ASSERT(added == 1, "an unfinished sum takes data");
        bytes.remove_prefix(part.size());
    }
}

std::string ImageSum::finish() {
    std::array<unsigned char, 16> sum{};
    int ignored = 0;
    const bool done = EVP_EncryptFinal_ex(m_context.get(), sum.data(), &ignored) == 1 &&
                      EVP_CIPHER_CTX_ctrl(m_context.get(), EVP_CTRL_GCM_GET_TAG, sum.size(), sum.data()) == 1;
    STOPLINE_ASSERT(done, "a sum is finished once");
    return {sum.begin(), sum.end()};
}

} // namespace stopline::agent
