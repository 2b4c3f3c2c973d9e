#include "replay/debugger/session/stops/kept_value_doubts.h"

#include "gdbmi/gdb/user_expressions.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/session/api/evaluated_value.h"

#include <QPointer>

namespace stopline::replay {

using namespace Qt::StringLiterals;

void KeptValueDoubts::markOpened(const mi::ValueTree& value, const QString& expression, mi::Scope scope,
                                 bool fortran, const std::function<void(Values)>& done) {
    m_kept[value.handle] = {value.handle, expression, scope, fortran, value.parts > 0, value.value};
    mark({value}, done);
}

void KeptValueDoubts::markParts(const QString& whole, const Values& parts,
                                const std::function<void(Values)>& done) {
    static const QRegularExpression member(uR"(^[A-Za-z_]\w*$)"_s);
    for (const mi::ValueTree& part : m_kept.contains(whole) ? parts : Values()) {
        Kept kept = m_kept.at(whole);
        if (languageOfHandle(whole).hasModules()) {
            kept.expression = part.name;
        } else if (!part.name.contains(member)) {
            kept.expression += kept.fortran ? u"(0)"_s : u"[0]"_s;
        } else if (part.name != part.type) { // not a base class
            kept.expression += (kept.fortran ? u"%"_s : u"."_s) + part.name;
        }
        kept.hasParts = part.parts > 0;
        kept.value = part.value;
        m_kept[part.handle] = kept;
    }
    mark(parts, done);
}

void KeptValueDoubts::markChanges(const Changes& changes, const std::function<void(Changes)>& done) {
    for (const mi::ValueChange& change : changes) {
        if (!change.inScope) {
            close(change.handle);
        } else if (m_kept.contains(change.handle)) {
            m_kept.at(change.handle).value = change.value;
        }
    }
    QStringList handles;
    for (const auto& [handle, kept] : m_kept) {
        handles << handle;
    }
    renew(handles, [self = QPointer(this), changes, done](const QStringList& renewed) {
        Changes all = changes;
        for (const QString& handle : renewed) {
            if (self && self->m_kept.contains(handle) &&
                std::ranges::count(changes, handle, &mi::ValueChange::handle) == 0) {
                all.append({handle, self->m_kept.at(handle).value, {}});
            }
        }
        for (mi::ValueChange& change : all) {
            change.doubt = self ? self->doubtOf(change.handle, change.value) : QString();
        }
        done(all);
    });
}

void KeptValueDoubts::close(const QString& handle) {
    std::erase_if(m_kept, [&handle](const auto& one) { return one.second.root == handle; });
}

void KeptValueDoubts::mark(const Values& values, const std::function<void(Values)>& done) {
    QStringList handles;
    for (const mi::ValueTree& one : values) {
        handles << one.handle;
    }
    renew(handles, [self = QPointer(this), values, done](const QStringList&) {
        Values all = values;
        for (mi::ValueTree& one : all) {
            one.doubt = self ? self->doubtOf(one.handle, one.value) : QString();
        }
        done(all);
    });
}

void KeptValueDoubts::renew(const QStringList& handles, const std::function<void(const QStringList&)>& done) {
    std::map<std::pair<int, int>, QMultiMap<QString, QString>> byFrame; // handles by their expressions
    for (const QString& handle : handles) {
        if (const auto one = m_kept.find(handle); one != m_kept.end() && !one->second.hasParts) {
            byFrame[{one->second.scope.thread, one->second.scope.frame}].insert(one->second.expression,
                                                                                handle);
        }
    }
    const auto renewed = std::make_shared<QStringList>();
    const Countdown answered([renewed, done] { done(*renewed); });
    for (const auto& [frame, asked] : byFrame) {
        const auto take = [self = QPointer(this), all = asked, renewed,
                           answered](const Result<QJsonValue>& found) {
            for (auto one = all.begin(); self && found && one != all.end(); ++one) {
                const QString doubt = found.value()[one.key()].toString();
                if (const auto kept = self->m_kept.find(one.value());
                    kept != self->m_kept.end() && std::exchange(kept->second.doubt, doubt) != doubt) {
                    renewed->append(one.value());
                }
            }
            answered();
        };
        answered.begin();
        mi::callHelper(m_gdb, {frame.first, frame.second}, "statement_order.doubts",
                       QJsonArray::fromStringList(asked.uniqueKeys()), take);
    }
    answered();
}

QString KeptValueDoubts::doubtOf(const QString& handle, const QString& value) const {
    return m_kept.contains(handle) ? applicableDoubt(value, m_kept.at(handle).doubt) : QString();
}

} // namespace stopline::replay
