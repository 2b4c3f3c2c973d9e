#include "replay/analyses/comparison/padding.h"

namespace stopline::compare {

bool differsOnlyInPadding(const ValuePair& value, const debuginfo::StructPadding& layout) {
    for (std::size_t i = 0; i < value.good.size(); ++i) {
        if (value.good[i] != value.bad[i] && !layout.unused[(value.offset + i) % layout.unused.size()]) {
            return false;
        }
    }
    return true;
}

const debuginfo::StructPadding* Padding::layoutOf(const Contents& good, const Contents& bad,
                                                  const std::vector<replay::ValueField>& fields,
                                                  const SiteCall& call, const std::function<void()>& tick) {
    if (!isRaw(fields)) {
        return nullptr;
    }
    const auto fits = [size = totalBytes(bad.blocks)](const debuginfo::StructPadding& layout) {
        return size % layout.unused.size() == 0;
    };
    if (const auto taken = m_taken.find(call.site); taken != m_taken.end() && fits(*taken->second)) {
        return taken->second;
    }
    const std::string& function = call.site->text.function;
    if (!m_candidates.contains(function)) {
        m_candidates[function] = debuginfo::paddedStructsOf(m_program, function);
    }
    std::vector<const debuginfo::StructPadding*> possible;
    for (const debuginfo::StructPadding& layout : m_candidates[function]) {
        if (fits(layout)) {
            possible.push_back(&layout);
        }
    }
    bool explains = false;
    const auto visit = [&](const ValuePair& value) {
        if (value.type != trace::ValueType::Double) {
            explains = true;
            std::erase_if(possible,
                          [&](const auto* layout) { return !differsOnlyInPadding(value, *layout); });
        }
    };
    if (!possible.empty()) {
        forEachDifferingValue(good, bad, fields, visit, tick);
    }
    return explains && !possible.empty() ? m_taken[call.site] = possible.front() : nullptr;
}

} // namespace stopline::compare
