#pragma once

#include <memory>
#include <string>
#include <string_view>

struct evp_cipher_ctx_st;

namespace stopline::agent {

/// The checksum of an image's data. It is GMAC with AES-256, which processors without SHA instructions
/// compute many times faster than SHA-256. One object computes one sum.
class ImageSum {
  public:
    static constexpr std::size_t kKeyBytes = 32;

    /// Without a key, the sum detects only damage. With a secret one it also detects forgery, provided that
    /// the key signs no other data.
    explicit ImageSum(std::string key = {});
    void add(std::string_view bytes);
    /// Nothing may be added afterwards.
    [[nodiscard]] std::string finish();

  private:
    std::unique_ptr<evp_cipher_ctx_st, void (*)(evp_cipher_ctx_st*)> m_context;
};

} // namespace stopline::agent
