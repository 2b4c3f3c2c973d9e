#include "replay/protocol/doubts.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>

namespace stopline::seek {

void Doubts::insert(std::string text) {
    insert(Doubt::Kind::Remark, std::move(text));
}

void Doubts::insert(Doubt::Kind kind, std::string text) {
    STOPLINE_ASSERT(kind != Doubt::Kind::Threads || text.empty(), "threads alone get no note");
    if (kind != Doubt::Kind::Threads && text.empty()) {
        return;
    }
    const auto place = std::ranges::lower_bound(m_doubts, text, {}, &Doubt::text);
    if (place == m_doubts.end() || place->text != text) {
        m_doubts.insert(place, Doubt{.kind = kind, .text = std::move(text)});
    }
}

void Doubts::merge(const Doubts& other) {
    for (const Doubt& doubt : other.m_doubts) {
        insert(doubt.kind, doubt.text);
    }
}

void Doubts::erase(Doubt::Kind kind) {
    std::erase_if(m_doubts, [kind](const Doubt& one) { return one.kind == kind; });
}

void Doubts::reword(const std::string& text, std::string replacement) {
    const auto known = std::ranges::find(m_doubts, text, &Doubt::text);
    const Doubt::Kind kind = known != m_doubts.end() && !text.empty() ? known->kind : Doubt::Kind::Remark;
    withdraw(text);
    insert(kind, std::move(replacement));
}

void Doubts::withdraw(const std::string& text) {
    std::erase_if(m_doubts, [&text](const Doubt& one) { return !text.empty() && one.text == text; });
}

bool Doubts::contains(Doubt::Kind kind) const {
    return std::ranges::find(m_doubts, kind, &Doubt::kind) != m_doubts.end();
}

std::vector<std::string> Doubts::texts() const {
    std::vector<std::string> texts;
    for (const Doubt& doubt : m_doubts) {
        if (doubt.kind != Doubt::Kind::Threads) {
            texts.push_back(doubt.text);
        }
    }
    return texts;
}

} // namespace stopline::seek
