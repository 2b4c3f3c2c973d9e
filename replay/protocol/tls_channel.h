// TLS 1.3 for links between hosts. The job's secret is the pre-shared key, so it authenticates both sides.
#pragma once

#include <memory>
#include <string>
#include <string_view>

struct ssl_st;

namespace stopline::agent {

/// One end of a TLS connection. It only transforms bytes, which the owner of the socket moves.
class TlsChannel {
  public:
    enum class Side { Agent, Debugger };

    TlsChannel(Side side, std::string secret);
    TlsChannel(const TlsChannel&) = delete;
    TlsChannel& operator=(const TlsChannel&) = delete;

    /// Takes bytes from the peer and returns the plain text that they complete.
    [[nodiscard]] std::string decrypt(std::string_view bytes);
    /// Returns the bytes for the peer: pending handshake messages, then `text`. Text needs an established
    /// channel.
    [[nodiscard]] std::string encrypt(std::string_view text = {});

    /// The peer has proved that it knows the secret.
    [[nodiscard]] bool established() const;
    /// Empty unless the channel has failed, which is final.
    [[nodiscard]] const std::string& error() const { return m_error; }

  private:
    void check(int result);

    std::string m_secret;
    std::unique_ptr<ssl_st, void (*)(ssl_st*)> m_ssl;
    std::string m_error;
};

} // namespace stopline::agent
