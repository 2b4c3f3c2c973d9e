#include "replay/debugger/session/stops/part_summaries.h"

#include "gdbmi/gdb/gdb_commands.h"
#include "gdbmi/gdb/gdb_requests.h"
#include "gdbmi/gdb/gdb_values.h"

#include <QPointer>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// A doubt is about the text that gdb gave, so it does not pass to the summary.
template <typename Part>
void replaceBySummary(Part& part, const QMap<QString, QString>& summaries) {
    if (const auto summary = summaries.find(part.handle); summary != summaries.end()) {
        part.value = summary.value();
        part.doubt.clear();
    }
}

} // namespace

void PartSummaries::describe(const Parts& parts, const std::function<void(Parts)>& done) {
    static const QRegularExpression placeholder(uR"(^(\{\.\.\.\}|\[\d+\])$|^std::)"_s);
    QStringList fresh;
    for (const mi::ValueTree& part : parts) {
        // A new visualizer deletes the parts of its object, so each one gets it once.
        if (part.handle.startsWith(u"var") && part.value.contains(placeholder) &&
            !m_texts.contains(part.handle)) {
            const QString observer =
                u"_stopline_module('values.summaries').observer(bytes.fromhex('%1').decode())"_s.arg(
                    QString::fromLatin1(part.handle.toUtf8().toHex()));
            m_gdb.post({.text = "-var-set-visualizer " + mi::quoted(part.handle) + ' ' + mi::quoted(observer),
                        .kind = mi::Command::Kind::Refresh,
                        .needsStopped = true,
                        .handler = [](const auto&) {}});
            m_texts.insert(part.handle, part.value);
            fresh << part.handle;
        }
    }
    read(fresh, [self = QPointer(this), parts, done](const QStringList&) {
        Parts all = parts;
        for (mi::ValueTree& part : all) {
            if (self) {
                replaceBySummary(part, self->m_texts);
            }
        }
        done(all);
    });
}

void PartSummaries::update(const Changes& changes, const std::function<void(Changes)>& done) {
    for (const mi::ValueChange& change : changes) {
        if (!change.inScope || change.typeChanged || change.parts >= 0) { // its parts will be listed anew
            close(change.handle);
        }
    }
    read(m_texts.keys(), [self = QPointer(this), changes, done](const QStringList& changed) {
        Changes all = changes;
        for (const QString& handle : changed) {
            if (std::ranges::count(changes, handle, &mi::ValueChange::handle) == 0) {
                all.append({handle, {}, {}});
            }
        }
        for (mi::ValueChange& change : all) {
            if (self) {
                replaceBySummary(change, self->m_texts);
            }
        }
        done(all);
    });
}

void PartSummaries::close(const QString& handle) {
    const QString inside = handle + u'.';
    m_texts.removeIf(
        [&inside](QMap<QString, QString>::iterator one) { return one.key().startsWith(inside); });
}

void PartSummaries::read(const QStringList& handles, const std::function<void(const QStringList&)>& done) {
    if (handles.isEmpty()) {
        done({});
        return;
    }
    mi::callHelper(m_gdb, {}, "summaries.take", QJsonArray::fromStringList(handles),
                   [self = QPointer(this), handles, done](const Result<QJsonValue>& answer) {
                       const QJsonObject texts = answer ? answer.value().toObject() : QJsonObject();
                       QStringList changed;
                       for (const QString& handle : handles) {
                           const QString text = texts[handle].toString(u"{...}"_s);
                           if (self && self->m_texts.contains(handle) &&
                               std::exchange(self->m_texts[handle], text) != text) {
                               changed << handle;
                           }
                       }
                       done(changed);
                   });
}

} // namespace stopline::replay
