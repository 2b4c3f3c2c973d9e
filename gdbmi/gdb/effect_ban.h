#pragma once

#include <QByteArray>
#include <QString>

namespace stopline::mi {

/// While an EffectBan exists, no expression may call a function of a rank or write its memory. The text alone
/// cannot tell: `f(1)` may be a Fortran array, and `m[1]` a call in C++. So gdb enforces the ban. Only the
/// main thread may use this class.
class EffectBan {
  public:
    /// Ends an expression that the gdb of a search must evaluate under the ban; see searches/visits.py.
    static constexpr char16_t kMark = u'\t';

    EffectBan();
    ~EffectBan();
    Q_DISABLE_COPY_MOVE(EffectBan)

    [[nodiscard]] static bool isActive();
    /// The bytes to send for a request. The added requests have the token 0.
    [[nodiscard]] static QByteArray around(const QByteArray& request);

    /// Finds the effects that gdb cannot forbid: its own functions, and assignments to registers. It does not
    /// trust quotes, because the languages disagree on them. Empty if there is none.
    [[nodiscard]] static QString whyRefused(const QString& expression);
    /// The further rules for an expression that a rank's interpreter evaluates.
    [[nodiscard]] static QString whyRefusedInPython(const QString& expression);
};

} // namespace stopline::mi
