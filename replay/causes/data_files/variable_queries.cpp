#include "replay/causes/data_files/queries.h"
#include "replay/causes/data_files/value_judge.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>
#include <stdexcept>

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

class VariableComparison {
  public:
    explicit VariableComparison(const Request& request) : m_request(request) {
        for (const std::string& path : request.variants) {
            m_variants.push_back(openGoodVariables(path));
        }
    }

    Answer run(const Variables& own) {
        for (const auto& [name, good] : openGoodVariables(m_request.good)) {
            const auto bad = own.find(name);
            if (hasVaryingShape(good)) {
                ++m_answer.varying;
            } else if (bad == own.end()) {
                addMismatch("lacks the variable " + name);
            } else if (bad->second.shape != good.shape) {
                addMismatch("has the shape " + shapeText(bad->second) + " instead of " + shapeText(good));
            } else if (good.type == Element::Type::None || bad->second.type == Element::Type::None) {
                m_answer.gap = unknownTypeText(good);
            } else {
                compare(good, bad->second);
            }
        }
        return m_answer;
    }

  private:
    static std::string shapeText(const Variable& one) { return one.name + indexText(one.shape); }

    [[nodiscard]] bool hasVaryingShape(const Variable& good) const {
        return std::ranges::any_of(m_variants, [&good](const Variables& all) {
            return !all.contains(good.name) || all.at(good.name).shape != good.shape;
        });
    }

    void addMismatch(const std::string& text) {
        if (m_request.sameLayout) {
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

    void compare(const Variable& good, const Variable& bad) {
        ValueJudge judge(m_request);
        for (std::uint64_t at = 0; at < good.length();) {
            const std::vector<double> right = good.readPiece(at);
            const std::vector<double> own = bad.readPiece(at);
            const std::vector<bool> varies =
                own != right ? varyingIn(good.name, at, right) : std::vector<bool>();
            const double scale = std::accumulate(right.begin(), right.end(), 0.0, ValueJudge::widenScale);
            for (std::size_t i = 0; i < right.size(); ++i, ++at) {
                const ValueJudge::Pair pair{at, std::min(good.type, bad.type), right[i], own[i], scale};
                if (!judge.differs(pair)) {
                    ++m_answer.agreeing;
                } else if (varies.at(i)) {
                    ++m_answer.varying;
                } else {
                    judge.add(pair);
                }
            }
        }
        if (const auto found = judge.conclude(good.name, m_answer);
            found && bad.type > m_answer.element.type) {
            m_answer.element = bad.elementAt(found->position);
            m_answer.goodValue = found->good;
        }
    }

    const Request& m_request;
    std::vector<Variables> m_variants;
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
        if (one.type == Element::Type::None) {
            answer.gap = unknownTypeText(one);
        }
        for (std::uint64_t at = 0; one.type >= Element::Type::Float && at < one.length();) {
            const std::vector<double> values = one.readPiece(at);
            const auto nan = std::ranges::find_if(values, [](double value) { return std::isnan(value); });
            at += std::uint64_t(nan - values.begin());
            if (nan != values.end() && one.fillsWithNan) {
                answer.gap = name + " has NaN as its fill value";
                break;
            }
            if (nan != values.end()) {
                return {one.elementAt(at)};
            }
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
            names.append(names.empty() ? "; it has " : ", ").append(one->first);
        }
        return {.gap = "it has no numeric variable " + request.variable + names};
    }
    const Variable& one = found->second;
    if (one.type == Element::Type::None) {
        return {.gap = unknownTypeText(one)};
    }
    if (!std::ranges::equal(request.indices, one.shape, std::less())) {
        return {.gap = "the shape is " + one.name + indexText(one.shape) + ", and indices begin at 0"};
    }
    std::uint64_t position = 0;
    for (std::size_t axis = 0; axis < one.shape.size(); ++axis) {
        position = position * one.shape[axis] + request.indices[axis];
    }
    return {one.elementAt(position)};
}

} // namespace stopline::data_files
