#pragma once

#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace stopline::agent {

/// Computes one SHA-256 digest from data that comes in pieces.
class Sha256 {
  public:
    Sha256();
    void add(std::string_view bytes);
    /// Returns the digest in hexadecimal. Nothing may be added afterwards.
    [[nodiscard]] std::string finish();

  private:
    std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> m_context;
};

} // namespace stopline::agent
