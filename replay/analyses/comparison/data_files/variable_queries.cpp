#include "replay/analyses/comparison/data_files/queries.h"
#include "replay/analyses/comparison/data_files/value_judge.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <stdexcept>
#include <utility>

namespace stopline::data_files {

namespace {

std::string unknownTypeText(const Variable& variable) {
    return "the type of " + variable.name + " is no plain number";
}

Variables openGoodVariables(const std::string& path) {
    try {
        if (std::optional<Variables> all = openVariables(path)) {
            return *std::move(all);
        }
    } catch (const std::runtime_error& error) {
        throw std::runtime_error(std::string("in the good run, ") + error.what());
    }
    throw std::runtime_error("it has another format in the good run");
}

void findNanIn(const Variable& one, Answer& answer) {
    const auto isNan = [](double value) { return std::isnan(value); };
    if (one.type == Element::Type::None) {
        answer.gap = unknownTypeText(one);
    }
    for (std::uint64_t at = 0; one.type >= Element::Type::Float && at < one.length();) {
        const std::vector<double> values = one.readPiece(at);
        const auto nan = std::ranges::find_if(values, isNan);
        at += std::uint64_t(nan - values.begin());
        if (nan == values.end()) {
            continue;
        }
        if (std::ranges::any_of(one.fills, isNan)) {
            answer.gap = one.name + " has NaN as its fill value";
        } else {
            answer = {one.elementAt(at)};
        }
        return;
    }
}

class VariableComparison {
  public:
    explicit VariableComparison(const Request& request) : m_request(request) {
        for (const std::string& path : request.variants) {
            try {
                m_variants.push_back(openGoodVariables(path));
            } catch (const std::runtime_error&) { // a replay with other readings can spoil its copy
                m_canVary = false;
            }
        }
    }

    Answer run(const Variables& own) {
        const Variables all = openGoodVariables(m_request.good);
        for (const auto& [name, good] : all) {
            try {
                compareWith(good, own);
            } catch (const std::runtime_error& error) {
                m_answer.gap = error.what();
            }
        }
        for (const auto& [name, bad] : own) {
            if (!all.contains(name)) {
                addMismatch("has the extra variable " + name);
            }
        }
        return m_answer;
    }

  private:
    void compareWith(const Variable& good, const Variables& own) {
        const auto bad = own.find(good.name);
        if (hasVaryingShape(good)) {
            ++m_answer.varying;
            m_hasVaryingNames = m_hasVaryingNames || bad == own.end();
        } else if (bad == own.end()) {
            addMismatch("lacks the variable " + good.name);
        } else if (bad->second.isColumnMajor != good.isColumnMajor) {
            m_answer.gap = "its elements are stored in another order";
        } else if (bad->second.shape != good.shape) {
            addMismatch("has the shape " + good.textAt(bad->second.shape) + " instead of " +
                        good.textAt(good.shape));
        } else if (good.type == Element::Type::None || bad->second.type == Element::Type::None) {
            compareBytes(good, bad->second);
        } else {
            compare(good, bad->second);
        }
    }

    void compareBytes(const Variable& good, const Variable& bad) {
        if (!good.readBytes || !bad.readBytes) {
            m_answer.gap = unknownTypeText(good);
            return;
        }
        const std::string right = good.readBytes();
        const auto varies = [&](const Variables& all) { return all.at(good.name).readBytes() != right; };
        if (bad.readBytes() == right) {
            ++m_answer.agreeing;
        } else if (std::ranges::any_of(m_variants, varies)) {
            ++m_answer.varying;
        } else if (good.role == Variable::Role::Link) {
            addMismatch("has another target in the link " + good.name);
        } else {
            m_answer.doubt = good.name + " differs, and is a text or has a special type";
        }
    }

    [[nodiscard]] bool hasVaryingShape(const Variable& good) const {
        return std::ranges::any_of(m_variants, [&good](const Variables& all) {
            return !all.contains(good.name) || all.at(good.name).shape != good.shape;
        });
    }

    void addMismatch(const std::string& text) {
        if (m_hasVaryingNames) {
            m_answer.doubt = "it " + text + ", and some names change with clocks or seeds";
        } else if (m_request.sameLayout) {
            ++m_answer.differing;
            m_answer.mismatch = text;
        } else {
            m_answer.gap = "it " + text + ", which can depend on the layout";
        }
    }

    [[nodiscard]] std::vector<bool> varyingIn(const std::string& name, std::uint64_t at,
                                              const std::vector<double>& good) const {
        std::vector<bool> varies(good.size());
        for (const Variables& all : m_variants) {
            const std::vector<double> other = all.at(name).readPiece(at);
            for (std::size_t i = 0; i < good.size(); ++i) {
                varies[i] = varies[i] ||
                            std::bit_cast<std::uint64_t>(other[i]) != std::bit_cast<std::uint64_t>(good[i]);
            }
        }
        return varies;
    }

    /// Returns the length of the piece.
    std::size_t comparePiece(const Variable& good, const Variable& bad, std::uint64_t at, ValueJudge& judge) {
        const std::vector<double> right = good.readPiece(at);
        const std::vector<double> own = bad.readPiece(at);
        if (good.type == Element::Type::Integer) {
            m_lacksDigits |=
                std::ranges::any_of(right, [](double value) { return std::abs(value) >= 0x1p53; });
        }
        const bool statesRankCount = good.length() == 1 && good.type == Element::Type::Integer &&
                                     m_request.ranks.are(right.front(), own.front());
        if (own == right || statesRankCount) {
            m_answer.agreeing += right.size();
            return right.size();
        }
        const std::vector<bool> varies = varyingIn(good.name, at, right);
        const Scale scale = Scale::of(right, good.fills);
        for (std::size_t i = 0; i < right.size(); ++i) {
            const ValueJudge::Pair pair{at + i, std::min(good.type, bad.type), right[i], own[i], scale};
            if (judge.agrees(pair)) {
                ++m_answer.agreeing;
            } else if (varies[i]) {
                ++m_answer.varying;
            } else {
                judge.add(pair);
            }
        }
        return right.size();
    }

    void compare(const Variable& good, const Variable& bad) {
        const bool isData = good.role == Variable::Role::Data;
        ValueJudge judge(m_request, {isData, std::max(good.quantum, bad.quantum)});
        for (std::uint64_t at = 0; at < good.length();) {
            at += comparePiece(good, bad, at, judge);
        }
        if (std::exchange(m_lacksDigits, false)) {
            compareBytes(good, bad);
        }
        const std::uint64_t before = m_answer.differing;
        const auto found = judge.conclude(good.name, m_answer);
        if (found && !isData && !m_canVary) { // its write cannot be followed to a clock either
            m_answer.differing = before;
            m_answer.doubt = "the attribute " + good.name + " differs, and may hold a result or a timer";
        } else if (found && std::pair(isData, bad.type) > std::pair(m_reportsData, m_answer.element.type)) {
            m_reportsData = isData;
            m_answer.element = bad.elementAt(found->position);
            m_answer.goodValue = found->good;
        }
    }

    const Request& m_request;
    std::vector<Variables> m_variants;
    bool m_canVary = m_request.canVary;
    bool m_hasVaryingNames = false;
    bool m_lacksDigits = false; ///< a double cannot hold the integers of the current variable
    bool m_reportsData = false;
    Answer m_answer;
};

} // namespace

Answer compareVariables(const Request& request, const Variables& own) {
    if (request.extent > Extent::Created) {
        return {.gap = "the good run has changed an existing file, whose other contents are not recorded"};
    }
    return VariableComparison(request).run(own);
}

Answer findNanInVariables(const Variables& all) {
    Answer answer;
    for (const auto& [name, one] : all) {
        try {
            if (one.role == Variable::Role::Data && !one.isText && !answer.element.isReal()) {
                findNanIn(one, answer);
            }
        } catch (const std::runtime_error& error) {
            answer.gap = error.what();
        }
    }
    return answer;
}

Answer readVariable(const Request& request, const Variables& all) {
    constexpr std::size_t kLongestList = 200;
    const auto found = all.find(request.variable.substr(request.variable.starts_with('/') ? 1 : 0));
    if (found == all.end()) {
        std::string names;
        for (auto one = all.begin(); one != all.end() && names.size() < kLongestList; ++one) {
            if (one->second.role == Variable::Role::Data && !one->second.isText) {
                names.append(names.empty() ? "; it has " : ", ").append(one->first);
            }
        }
        return {.gap = "it has no numeric variable " + request.variable + names};
    }
    const Variable& one = found->second;
    if (one.type == Element::Type::None) {
        return {.gap = unknownTypeText(one)};
    }
    Indices indices = request.indices;
    if (one.isColumnMajor) {
        std::ranges::reverse(indices);
    }
    if (!std::ranges::equal(indices, one.shape, std::less())) {
        return {.gap = "the shape is " + one.textAt(one.shape) + ", and indices begin at 0"};
    }
    return {one.elementAt(one.positionOf(indices))};
}

} // namespace stopline::data_files
