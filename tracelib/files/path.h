// Paths for code that runs inside the user's program, and must use neither malloc nor much stack.
#pragma once

#include "tracelib/files/temporary_pages.h"

#include <cerrno>
#include <climits>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace stopline::files {

/// A string of bounded length. After an overflow it reads as "", which every system call rejects.
/// Short texts lie in the object, and others in pages of their own: a thread's whole stack may have 16 KiB.
template <std::size_t Capacity>
class FixedText {
  public:
    FixedText() { m_short[0] = '\0'; }
    FixedText(const FixedText& other) : FixedText() { *this = other; }
    FixedText& operator=(const FixedText& other) {
        if (this != &other) {
            assign(other);
            m_overflowed = m_overflowed || other.m_overflowed;
        }
        return *this;
    }
    explicit FixedText(std::string_view text) : FixedText() { *this << text; }

    FixedText& operator<<(std::string_view text) {
        if (m_overflowed || text.size() >= Capacity - m_size || (m_size + text.size() >= room() && !grow())) {
            m_overflowed = true;
            shorten(0);
        } else if (!text.empty()) {
            std::memmove(data() + m_size, text.data(), text.size());
            shorten(m_size + text.size());
        }
        return *this;
    }
    /// Appends a hexadecimal number of at least `width` digits.
    FixedText& hex(std::uint64_t number, std::size_t width = 1) {
        char digits[16];
        std::size_t count = 0;
        for (; count < sizeof digits && (number != 0 || count < width); number >>= 4U) {
            digits[sizeof digits - ++count] = "0123456789abcdef"[number & 15U];
        }
        return *this << std::string_view(digits + sizeof digits - count, count);
    }
    /// Appends a path component.
    FixedText& descend(std::string_view name) { return (view() == "/" ? *this : *this << "/") << name; }
    void assign(std::string_view text) {
        m_size = 0;
        m_overflowed = false;
        *this << text;
        shorten(m_size);
    }
    void shorten(std::size_t size) {
        m_size = size;
        data()[size] = '\0';
    }
    /// Sets the text through `read(buffer, capacity)`, which returns the length or -1. It is repeated with
    /// more room if it fills the buffer or fails with ERANGE.
    template <typename Read>
    bool fill(Read read) {
        long length = read(data(), room());
        if ((length < 0 ? errno == ERANGE : static_cast<std::size_t>(length) >= room()) && grow()) {
            length = read(data(), room());
        }
        const bool fits = length >= 0 && static_cast<std::size_t>(length) < room();
        m_overflowed = false;
        shorten(fits ? static_cast<std::size_t>(length) : 0);
        return fits;
    }

    [[nodiscard]] const char* c_str() const { return m_long.data() != nullptr ? m_long.data() : m_short; }
    [[nodiscard]] std::string_view view() const { return {c_str(), m_size}; }
    operator std::string_view() const { return view(); }
    [[nodiscard]] std::size_t size() const { return m_size; }
    [[nodiscard]] bool overflowed() const { return m_overflowed; }

  private:
    static constexpr std::size_t kShortBytes = Capacity < 192 ? Capacity : 192;

    [[nodiscard]] char* data() { return const_cast<char*>(c_str()); }
    [[nodiscard]] std::size_t room() const { return m_long.data() != nullptr ? Capacity : kShortBytes; }
    bool grow() {
        if (room() == Capacity || !m_long.map(Capacity)) {
            return false;
        }
        std::memcpy(m_long.data(), m_short, m_size);
        return true;
    }

    std::size_t m_size = 0;
    bool m_overflowed = false;
    TemporaryPages m_long;
    char m_short[kShortBytes];
};

using Path = FixedText<PATH_MAX>;
/// A path inside the store.
using StorePath = FixedText<1024>;
inline constexpr std::size_t kMaxStoreRoot = 600;

/// Removes and returns the text before the first `separator`, or all of it.
inline std::string_view takeField(std::string_view& text, char separator) {
    const std::size_t end = text.find(separator);
    const std::string_view field(text.data(), end == std::string_view::npos ? text.size() : end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    return field;
}

inline std::uint64_t takeHex(std::string_view& text, char separator) {
    std::uint64_t number = 0;
    for (const char digit : takeField(text, separator)) {
        number = number << 4U | (static_cast<unsigned>(digit <= '9' ? digit - '0' : digit - 'a' + 10) & 15U);
    }
    return number;
}

inline std::string_view parentOf(std::string_view path) {
    const std::size_t slash = path.rfind('/');
    return slash == 0 || slash == std::string_view::npos
               ? "/"
               : std::string_view(path.begin(), path.begin() + slash);
}

inline std::string_view nameOf(std::string_view path) {
    path.remove_prefix(path.rfind('/') + 1);
    return path;
}

/// Returns true for `directory` itself and for everything below it. Nothing is within "" or "/".
inline bool isWithin(std::string_view path, std::string_view directory) {
    return directory.size() > 1 && path.starts_with(directory) &&
           (path.size() == directory.size() || path[directory.size()] == '/');
}

/// FNV-1a. Recordings contain these values, so the function must not change.
inline std::uint64_t hashOf(std::string_view text, std::uint64_t hash = 0xcbf29ce484222325ULL) {
    for (const char byte : text) {
        hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3ULL;
    }
    return hash;
}

} // namespace stopline::files
