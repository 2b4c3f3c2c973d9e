#include "replay/debugger/chains/good_operands.h"

#include <QRegularExpression>

#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The address in the name of nameless memory differs between runs.
QString keyOf(const OriginChoice& choice) {
    using Kind = seek::Operand::RemarkKind;
    const Kind kind = choice.remarkKind;
    // The same operand can have another of these remarks in the other run.
    const bool inTerm = kind == Kind::InTerm || kind == Kind::BeforeFirstTerm || kind == Kind::BeforeLine ||
                        kind == Kind::PreviousValue;
    return (choice.scalar.expression.startsWith(u"*(") ? QString() : choice.scalar.expression) + u' ' +
           (inTerm ? QString() : choice.remark);
}

/// Without debug information for it, a pointer is taken for an integer.
bool isLikeAddress(const Scalar& scalar) {
    constexpr qlonglong kLowest = 0x1000'0000'0000;
    constexpr qlonglong kHighest = 0x8000'0000'0000;
    const qlonglong value = scalar.text().toLongLong(nullptr, 0);
    return (scalar.kind == u"signed" || scalar.kind == u"pointer") && value >= kLowest && value < kHighest;
}

/// Relative; 0 if the values count as equal.
double distanceOf(const Scalar& good, const Scalar& bad, const std::function<bool(double, double)>& differs) {
    const double a = good.text().toDouble();
    const double b = bad.text().toDouble();
    if (good.text() == bad.text() || (isLikeAddress(good) && isLikeAddress(bad))) {
        return 0;
    }
    if (bad.kind == u"pointer") { // valid ones differ in any case
        return isLikeAddress(good) || bad.text() == u"0x0" ? 2 : 0;
    }
    if (!good.isFinite() || !bad.isFinite() || (a == b && bad.kind != u"real")) {
        return 2;
    }
    return a != b && (bad.kind != u"real" || differs(a, b))
               ? std::abs(a - b) / std::max(std::abs(a), std::abs(b))
               : 0;
}

QString verdictOf(const OriginChain& chain, const OriginChain& good, const QStringList& unmatched,
                  bool sameStatement) {
    const OriginLink& own = chain.links.last();
    const OriginLink& theirs = good.links.last();
    const bool allMatched =
        std::ranges::all_of(chain.choices, [](const OriginChoice& one) { return one.isIndex || one.good; });
    const seek::Link::Kind kind = chain.answer.links.back().kind;
    if (kind >= seek::Link::Kind::Decided && kind <= seek::Link::Kind::Called) {
        return allMatched && unmatched.isEmpty()
                   ? u"the good run has equal operands here"_s
                   : u"the good run has other operands here: "_s + unmatched.mid(0, 6).join(u", ");
    }
    if (own.value == theirs.value) {
        return u"the good run has the same value here"_s;
    }
    const QString there = u"the good run has %1 from %2"_s.arg(theirs.value, theirs.placeText());
    if (!sameStatement) {
        return there + u", which is another statement, so a condition may have differed before"_s;
    }
    if (!allMatched || !unmatched.isEmpty()) {
        return u"%1, with other operands%2"_s.arg(
            there, unmatched.isEmpty() ? QString() : u": "_s + unmatched.mid(0, 6).join(u", "));
    }
    if (computesWithAddresses(chain)) {
        return there + u"; addresses cannot be compared"_s;
    }
    return chain.listsAll && good.listsAll && !chain.isSelection
               ? there + u", with equal operands, so the difference begins here"_s
               : there + u", and the listed operands are equal"_s;
}

int priorityAsLead(const OriginChoice& choice) {
    if (choice.remarkKind == seek::Operand::RemarkKind::PreviousIteration) {
        return 0;
    }
    return choice.isIndex ? 1 : 2;
}

} // namespace

QString arrayOf(const OriginChoice& choice) {
    static const QRegularExpression kSubscripts(uR"(^\*\(.*|[\[(][^\])]*[\])])"_s);
    return QString(choice.scalar.expression).remove(kSubscripts);
}

std::function<bool(double, double)> explainsLastLink(const OriginChain& chain, const OriginChain& good) {
    constexpr double kMostGrowth = 1e4;
    constexpr double kRounding = 1e-14;
    const auto distance = [](double a, double b) {
        return a == b ? 0 : std::abs(a - b) / std::max(std::abs(a), std::abs(b));
    };
    const double theirs = good.links.last().value.toDouble();
    const double own = chain.links.last().value.toDouble();
    // If terms cancel, their relative difference is far smaller than that of the result.
    return [=](double a, double b) {
        return distance(a, b) > kRounding && (distance(a, b) > distance(theirs, own) / kMostGrowth ||
                                              std::abs(a - b) > std::abs(theirs - own) / kMostGrowth);
    };
}

bool computesWithAddresses(const OriginChain& chain) {
    return chain.links.last().kind != seek::Link::Kind::Accessed &&
           std::ranges::any_of(chain.choices, [](const OriginChoice& one) {
               return !one.isIndex && isLikeAddress(one.scalar);
           });
}

bool hasComparedAll(const OriginChain& chain, const OriginChain& good) {
    return chain.listsAll && good.listsAll && !computesWithAddresses(chain) &&
           std::ranges::all_of(chain.choices, [](const OriginChoice& one) {
               return one.isIndex || (one.good && one.good->value.isEmpty());
           });
}

bool endInOtherFunctions(const OriginChain& chain, const OriginChain& good) {
    const auto functionOf = [](const OriginChain& one) {
        return !one.links.isEmpty() && one.links.last().kind == seek::Link::Kind::Assigned
                   ? one.links.last().location.function
                   : QString();
    };
    return !functionOf(chain).isEmpty() && !functionOf(good).isEmpty() &&
           functionOf(chain) != functionOf(good);
}

quint64 firstDifferingTerm(const OriginChain& chain, const OriginChain& good,
                           const std::function<bool(double, double)>& differs) {
    const auto [theirs, own] =
        std::ranges::mismatch(good.partialSums, chain.partialSums, std::not_fn(differs));
    return theirs != good.partialSums.end() || own != chain.partialSums.end()
               ? quint64(own - chain.partialSums.begin()) + 1
               : 0;
}

bool pairByPosition(OriginChain& chain, const OriginChain& good,
                    const std::function<bool(double, double)>& differs) {
    const auto values = [](const OriginChain& one) {
        return std::ranges::count(one.choices, false, &OriginChoice::isIndex);
    };
    double furthest = 0;
    for (qsizetype i = 0; i < values(chain) && values(chain) == values(good); ++i) {
        OriginChoice& choice = chain.choices[i];
        const Scalar& theirs = good.choices[i].scalar;
        if (!choice.good && arrayOf(choice) != arrayOf(good.choices[i]) &&
            choice.scalar.kind == theirs.kind) {
            const double distance = distanceOf(theirs, choice.scalar, differs);
            choice.good = {i, distance > 0 ? theirs.text() : QString()};
            chain.differing = distance > furthest ? i : chain.differing;
            furthest = std::max(furthest, distance);
        }
    }
    return furthest > 0;
}

void pairByArray(OriginChain& chain, const OriginChain& good,
                 const std::function<bool(double, double)>& differs) {
    const bool followsInteger = chain.kind == u"signed" || chain.kind == u"unsigned";
    QVector<bool> matched(good.choices.size());
    double furthest = 0;
    // The equal values first, then the rest in their order. The last pass is for memory with other names.
    for (const auto& [mustBeEqual, byName] :
         {std::pair(true, true), {false, true}, {true, false}, {false, false}}) {
        for (qsizetype own = 0; own < chain.choices.size(); ++own) {
            OriginChoice& choice = chain.choices[own];
            for (qsizetype i = 0; i < good.choices.size() && !choice.good && !choice.isIndex; ++i) {
                const OriginChoice& theirs = good.choices[i];
                const double distance = distanceOf(theirs.scalar, choice.scalar, differs);
                if (matched[i] || theirs.isIndex || theirs.scalar.kind != choice.scalar.kind ||
                    (byName && arrayOf(theirs) != arrayOf(choice)) || (mustBeEqual && distance > 0)) {
                    continue;
                }
                matched[i] = true;
                choice.good = {i, distance > 0 ? theirs.scalar.text() : QString()};
                if (distance > furthest && (followsInteger || choice.scalar.kind == u"real")) {
                    furthest = distance;
                    chain.differing = own;
                }
            }
        }
    }
}

void forgetGoodOperands(OriginChain& chain) {
    for (qsizetype i = 0; i < chain.choices.size(); ++i) {
        if (std::optional<OriginChoice::Good>& good = chain.choices[i].good; good && !good->query) {
            good.reset();
            chain.differing = chain.differing == i ? std::nullopt : chain.differing;
        }
    }
}

void compareOperands(OriginChain& chain, const OriginChain& good, bool sameStatement,
                     const std::function<bool(double, double)>& differs) {
    QVector<bool> matched(good.choices.size());
    std::pair<int, double> furthest(0, 0); // a value goes before an index, and a loop's counter comes last
    for (qsizetype own = 0; own < chain.choices.size(); ++own) {
        OriginChoice& choice = chain.choices[own];
        for (qsizetype i = 0; i < good.choices.size() && !choice.good; ++i) {
            if (matched[i] || keyOf(good.choices[i]) != keyOf(choice)) {
                continue;
            }
            matched[i] = true;
            const double distance = distanceOf(good.choices[i].scalar, choice.scalar, differs);
            choice.good = {i, distance > 0 ? good.choices[i].scalar.text() : QString()};
            if (const std::pair rank(priorityAsLead(choice), distance); distance > 0 && rank > furthest) {
                furthest = rank;
                chain.differing = own;
            }
        }
    }
    chain.compared = true;
    QStringList unmatched;
    for (qsizetype i = 0; i < good.choices.size(); ++i) {
        if (const Scalar& one = good.choices[i].scalar; !matched[i] && !good.choices[i].isIndex) {
            unmatched << u"%1 = %2"_s.arg(one.expression, one.text());
        }
    }
    if (!chain.differing) {
        const QString verdict = verdictOf(chain, good, unmatched, sameStatement);
        chain.summary = chain.summary.isEmpty() ? verdict : u"%1; %2"_s.arg(chain.summary, verdict);
    }
}

} // namespace stopline::replay
