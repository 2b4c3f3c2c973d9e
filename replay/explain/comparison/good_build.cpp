#include "replay/explain/comparison/good_build.h"

#include "replay/job/stored/recorded_build.h"
#include "replay/session/api/comparison_api.h"

#include <QFileInfo>

#include <functional>

namespace stopline::replay {

using namespace Qt::StringLiterals;

Task<> requireGoodBuild(Inquest& inquest) {
    const QString path = inquest.session.comparison.options().reference;
    if (path.isEmpty() || QFileInfo(path).isDir() || inquest.request.onlyEndless) {
        co_return Unit{};
    }
    const std::function<QString()> check = std::bind_front(whyNotRecordedBuild, path);
    const QString why = co_await Inquest::inBackground(check);
    co_return failureIfAny(why.isEmpty() ? why : u"The good run cannot be replayed: "_s + why);
}

} // namespace stopline::replay
