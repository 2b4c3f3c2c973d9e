#pragma once

#include "replay/protocol/wire.h"

#include <typeinfo>

namespace stopline::wire {

/// Carries one value of any type that wire.h encodes, and gives it back only as that type.
class Box {
  public:
    Box() = default;

    template <typename T>
    [[nodiscard]] static Box of(const T& value) {
        Box box;
        box.m_type = nameOf<T>();
        box.m_bytes = encode(value);
        return box;
    }
    /// Nothing if it is empty or has another type.
    template <typename T>
    [[nodiscard]] std::optional<T> as() const {
        return m_type == nameOf<T>() ? decode<T>(m_bytes) : std::nullopt;
    }
    /// Returns the size of the encoded value.
    [[nodiscard]] std::size_t size() const { return m_bytes.size(); }

  private:
    /// The mangled name is the same in all programs of one installation.
    template <typename T>
    static std::string_view nameOf() {
        return typeid(T).name();
    }

    std::string m_type;
    std::string m_bytes;

  public:
    auto fields() { return std::tie(m_type, m_bytes); }
};

} // namespace stopline::wire
