// The frozen encoding of the records in released files, which Python scripts in gdb and in probes write too.
// A number takes eight bytes, a count precedes a string or a vector, and a structure is the sequence of its
// fields(). Nothing marks a field, so a structure that is stored this way must never change its fields().
// Messages and new formats use wire.h.
#pragma once

#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

namespace stopline::positional {

template <typename T>
void put(std::string& out, T& value) {
    if constexpr (std::is_same_v<T, double>) {
        out.append(reinterpret_cast<const char*>(&value), sizeof value);
    } else if constexpr (std::is_scalar_v<T>) {
        const auto word = static_cast<std::uint64_t>(value);
        out.append(reinterpret_cast<const char*>(&word), sizeof word);
    } else if constexpr (requires { value.fields(); }) {
        std::apply([&out](auto&... field) { (positional::put(out, field), ...); }, value.fields());
    } else {
        std::uint64_t size = value.size();
        put(out, size);
        if constexpr (std::is_same_v<T, std::string>) {
            out += value;
        } else {
            for (auto& element : value) {
                put(out, element);
            }
        }
    }
}

template <typename T>
bool take(std::string_view& in, T& value) {
    std::uint64_t word = 0;
    if constexpr (std::is_same_v<T, double>) {
        const bool ok = take(in, word);
        value = std::bit_cast<double>(word);
        return ok;
    } else if constexpr (std::is_scalar_v<T>) {
        const std::size_t got = in.copy(reinterpret_cast<char*>(&word), sizeof word);
        in.remove_prefix(got);
        value = static_cast<T>(word);
        return got == sizeof word;
    } else if constexpr (requires { value.fields(); }) {
        return std::apply([&in](auto&... field) { return (positional::take(in, field) && ...); },
                          value.fields());
    } else {
        bool ok = take(in, word) && word <= in.size();
        if constexpr (std::is_same_v<T, std::string>) {
            value = in.substr(0, word);
            in.remove_prefix(value.size());
        } else {
            while (ok && value.size() < word) {
                ok = take(in, value.emplace_back());
            }
        }
        return ok;
    }
}

template <typename T>
[[nodiscard]] std::string encode(T value) {
    std::string out;
    put(out, value);
    return out;
}

/// Nothing if bytes are missing or left over.
template <typename T>
[[nodiscard]] std::optional<T> decode(std::string_view in) {
    T value{};
    return take(in, value) && in.empty() ? std::optional(std::move(value)) : std::nullopt;
}

} // namespace stopline::positional
