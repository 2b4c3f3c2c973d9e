#include "gdbmi/gdb/effect_ban.h"

#include <QRegularExpression>

#include <algorithm>
#include <array>

namespace stopline::mi {

using namespace Qt::StringLiterals;

namespace {

int activeBans = 0;

/// A search that fails counts as a match.
bool mayMatch(const QString& text, const QRegularExpression& pattern) {
    const QRegularExpressionMatch match = pattern.match(text);
    return !match.isValid() || match.hasMatch();
}

} // namespace

EffectBan::EffectBan() {
    ++activeBans;
}

EffectBan::~EffectBan() {
    --activeBans;
}

bool EffectBan::isActive() {
    return activeBans > 0;
}

QByteArray EffectBan::around(const QByteArray& request) {
    // The requests that get the user's expressions. Others must write, such as those that move a replay.
    constexpr std::array kEvaluating{"-data-evaluate-expression",     "-var-create",
                                     "stopline-call arrays.",         "stopline-call evaluation.",
                                     "stopline-call fortran.",        "stopline-call optimised.",
                                     "stopline-call origin.locate",   "stopline-call origin.pointer",
                                     "stopline-call statement_order."};
    if (!isActive() ||
        std::ranges::none_of(kEvaluating, [&](const char* name) { return request.contains(name); })) {
        return request;
    }
    return "0-gdb-set may-call-functions off\n0-gdb-set may-write-memory off\n" + request +
           "0-gdb-set may-write-memory on\n0-gdb-set may-call-functions on\n";
}

QString EffectBan::whyRefused(const QString& expression) {
    static const QRegularExpression special(uR"([^ -~]|[$\\;])"_s);
    static const QRegularExpression assignment(
        uR"(\+ *\+|--|<<=|>>=|[-+*/%&|^:]=|[=!<>]=(*SKIP)(*FAIL)|=)"_s);
    if (mayMatch(expression, special)) {
        return u"a read-only request takes only printable ASCII, without $, \\ and ;"_s;
    }
    if (mayMatch(expression, assignment)) {
        return u"a read-only request cannot assign. To compare, write ==, != or .ne."_s;
    }
    return {};
}

QString EffectBan::whyRefusedInPython(const QString& expression) {
    static const QRegularExpression effect(
        uR"(\b(?:and|or|not|in|if|else)\b(*SKIP)(*FAIL)|[\w)\]}'"]\s*\(|(?<![g-ik-zG-IK-Z_])for\b|\blambda\b|__\w+__)"_s);
    // A method can have any of these names, so only a module may precede them.
    static const QRegularExpression afterDot(uR"(\.\s+)"_s);
    static const QRegularExpression pure(
        uR"((?<![\w.])(?:(?:math|np|numpy)\.)?(?:len|abs|fabs|min|max|sum|any|all|sqrt|isnan|isinf|isfinite)\s*\()"_s);
    if (mayMatch(QString(expression).replace(afterDot, u"."_s).replace(pure, u"("_s), effect)) {
        return u"in Python, a read-only request cannot loop, use special attributes, or call a function "
               u"other "
               u"than len, abs, min, max, sum, any, all, sqrt, isnan, isinf and isfinite"_s;
    }
    return {};
}

} // namespace stopline::mi
