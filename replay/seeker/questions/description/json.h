// Writes the JSON of the descriptions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace stopline::description {

using Json = std::string;

inline constexpr const char* kJsonNull = "null";

inline Json jsonText(std::string_view text) {
    Json json = "\"";
    for (const char c : text) {
        json += c == '"' || c == '\\' ? Json{'\\', c} : Json{static_cast<unsigned char>(c) < ' ' ? ' ' : c};
    }
    return json + '"';
}

inline Json jsonList(const std::vector<Json>& items, std::string_view brackets = "[]") {
    Json json{brackets[0]};
    for (const Json& item : items) {
        json += (json.size() > 1 ? "," : "") + item;
    }
    return json + brackets[1];
}

inline Json jsonObject(std::initializer_list<std::pair<std::string_view, Json>> members) {
    std::vector<Json> items;
    for (const auto& [name, value] : members) {
        items.push_back(jsonText(name) + ':' + value);
    }
    return jsonList(items, "{}");
}

inline Json jsonTexts(std::vector<std::string> texts) {
    std::ranges::transform(texts, texts.begin(), jsonText);
    return jsonList(texts);
}

inline Json jsonNumber(std::uint64_t word) {
    return std::to_string(static_cast<std::int64_t>(word));
}

inline Json jsonFlag(bool holds) {
    return holds ? "true" : "false";
}

} // namespace stopline::description
