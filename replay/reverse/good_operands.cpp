#include "replay/reverse/good_operands.h"

#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The address in the name of nameless memory differs between runs.
QString keyOf(const OriginChoice& choice) {
    return (choice.scalar.expression.startsWith(u"*(") ? QString() : choice.scalar.expression) + u' ' +
           choice.remark;
}

/// Relative; 0 if the values count as equal.
double distanceOf(const Scalar& good, const Scalar& bad, const std::function<bool(double, double)>& differs) {
    const double a = good.text().toDouble();
    const double b = bad.text().toDouble();
    if (good.text() == bad.text() || bad.kind == u"pointer") {
        return 0;
    }
    if (!good.isFinite() || !bad.isFinite() || (a == b && bad.kind != u"real")) {
        return 2;
    }
    return a != b && (bad.kind != u"real" || differs(a, b))
               ? std::abs(a - b) / std::max(std::abs(a), std::abs(b))
               : 0;
}

QString verdictOf(const OriginChain& chain, const OriginChain& good, const QStringList& unmatched) {
    const OriginLink& own = chain.links.last();
    const OriginLink& theirs = good.links.last();
    const bool allMatched =
        std::ranges::all_of(chain.choices, [](const OriginChoice& one) { return one.isIndex || one.good; });
    if (own.value == theirs.value) {
        return u"the good run has the same value here"_s;
    }
    const QString there = u"the good run has %1 from %2"_s.arg(theirs.value, theirs.placeText());
    // Lines can have moved, and the statement can have been edited.
    if (own.location.function != theirs.location.function ||
        (own.location.line != theirs.location.line && own.what != theirs.what)) {
        return there + u", which is another statement, so a condition may have differed before"_s;
    }
    if (!allMatched || !unmatched.isEmpty()) {
        return u"%1, with other operands%2"_s.arg(
            there, unmatched.isEmpty() ? QString() : u": "_s + unmatched.mid(0, 6).join(u", "));
    }
    return chain.listsAll && good.listsAll && !chain.summary.contains(u"listed")
               ? there + u", with equal operands, so the difference begins here"_s
               : there + u", and the listed operands are equal"_s;
}

} // namespace

quint64 firstDifferingTerm(const OriginChain& chain, const OriginChain& good,
                           const std::function<bool(double, double)>& differs) {
    const auto [theirs, own] =
        std::ranges::mismatch(good.partialSums, chain.partialSums, std::not_fn(differs));
    return theirs != good.partialSums.end() && own != chain.partialSums.end()
               ? quint64(own - chain.partialSums.begin()) + 1
               : 0;
}

void compareOperands(OriginChain& chain, const OriginChain& good,
                     const std::function<bool(double, double)>& differs) {
    QVector<bool> matched(good.choices.size());
    std::pair<bool, double> furthest(false, 0); // a value goes before an index
    for (qsizetype own = 0; own < chain.choices.size(); ++own) {
        OriginChoice& choice = chain.choices[own];
        for (qsizetype i = 0; i < good.choices.size() && !choice.good; ++i) {
            if (matched[i] || keyOf(good.choices[i]) != keyOf(choice)) {
                continue;
            }
            matched[i] = true;
            const double distance = distanceOf(good.choices[i].scalar, choice.scalar, differs);
            choice.good = {i, distance > 0 ? good.choices[i].scalar.text() : QString()};
            if (const std::pair rank(!choice.isIndex, distance); distance > 0 && rank > furthest) {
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
        const QString verdict = verdictOf(chain, good, unmatched);
        chain.summary = chain.summary.isEmpty() ? verdict : u"%1; %2"_s.arg(chain.summary, verdict);
    }
}

} // namespace stopline::replay
