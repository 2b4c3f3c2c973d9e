#include "replay/debugger/session/api/rank_groups.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

Status RankGroups::define(const QString& name, QVector<RankId> ranks) {
    static const QRegularExpression valid(u"^(?!(all|launcher|threads)$)[A-Za-z_]\\w*$"_s);
    if (!valid.match(name).hasMatch()) {
        return Error{
            ErrorCode::Unavailable,
            u"`%1` cannot name a group. Use one word that starts with a letter, other than all, launcher and threads."_s
                .arg(name)};
    }
    if (ranks.isEmpty()) {
        return Error{ErrorCode::Unavailable, u"No rank matches, so the group would be empty."_s};
    }
    std::sort(ranks.begin(), ranks.end());
    ranks.erase(std::unique(ranks.begin(), ranks.end()), ranks.end());
    m_groups[name] = std::move(ranks);
    emit changed();
    return Unit{};
}

bool RankGroups::remove(const QString& name) {
    if (m_groups.remove(name) == 0) {
        return false;
    }
    emit changed();
    return true;
}

} // namespace stopline::replay
